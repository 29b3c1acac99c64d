/** One attempt to install or upgrade a release. Every request is made as the HelmChart's service account. */
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { type ChartDefinition, type ChartRequest, HelmError, type HelmSession } from '../helm-runner.js';
import { decodeText } from '../../../schemas/encoding/yaml/decode-text.js';
import { type HelmChart, releaseOfChart } from '../../../schemas/helm/helm-chart.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Condition } from '../../../schemas/meta/object.js';
import { explainWaitFailure } from './explain-wait-failure.js';
import { callApi, isPending, ReleaseHistory, type Revision, secretPath } from './release-history.js';

export interface Deployed {
  readonly revision: number;
  readonly secretName: string;
  readonly chartVersion: string | undefined;
  readonly chartDigest: string;
  readonly isSchemaSkipped: boolean;
  readonly keptObjects: readonly string[] | undefined;
}

/** Helm's default for upgrades. `helm install` keeps all revisions, so the controller deletes the failed ones. */
const HISTORY_MAX = 10;
/** A minute in all, as Helm waits. */
const ESTABLISHED_CHECKS_MAX = 240;
const ESTABLISHED_INTERVAL_MS = 250;
/** A spec can name one large key hundreds of times. The values must fit the release's Secret of 1 MB when compressed. */
const SECRETS_MIB_MAX = 16;

/** The caller holds the release's lock. `beforeChange` is awaited before Helm changes the release. Throws HelmError. */
export async function deployChart(
  session: HelmSession,
  chart: HelmChart,
  clock: Clock,
  beforeChange: () => Promise<void>,
): Promise<Deployed> {
  const history = new ReleaseHistory(session, releaseOfChart(chart));
  const revisions = await history.list();
  const [newest] = revisions;
  if (newest && (isPending(newest) || newest.status === 'uninstalling')) {
    if (!newest.isOurs || !isPending(newest)) throw lockedError(newest);
    await history.markFailed(newest);
  }
  const loaded = await session.loadChart(await readInputs(session, chart));
  await beforeChange();
  await applyDefinitions(session, loaded.definitions, clock);
  // An upgrade would skip the installation hooks, which have never completed.
  const isInstalled =
    newest?.status !== 'uninstalled' && revisions.some(({ status }) => ['deployed', 'superseded'].includes(status));
  if (!isInstalled)
    for (const old of revisions.slice(HISTORY_MAX - 1))
      if (old.isOurs && old.status === 'failed') await history.delete(old);
  await loaded.deploy(isInstalled ? 'upgrade' : 'install', (newest?.number ?? 0) + 1).catch(async (error: unknown) => {
    throw await explainWaitFailure(error, session, chart);
  });
  // `helm install` only logs a failure of its last write.
  const [result] = await history.list();
  if (result?.status !== 'deployed') throw new HelmError('Interrupted', 'Helm did not record the release as deployed');
  const chartVersion = (await history.read(result)).chart?.metadata?.version;
  const keptObjects = session.keptObjects.length > 0 ? session.keptObjects : undefined;
  return {
    revision: result.number,
    secretName: result.secretName,
    chartVersion,
    chartDigest: loaded.digest,
    isSchemaSkipped: loaded.isSchemaSkipped,
    keptObjects,
  };
}

const lockedError = ({ number, status }: Revision) =>
  new HelmError(
    'ReleaseLocked',
    `revision ${number} is ${status}, and no HelmChart started that. If no Helm is running, ${
      status === 'uninstalling' ? 'uninstall the release again' : 'roll the release back'
    }`,
  );

async function readInputs(session: HelmSession, chart: HelmChart): Promise<ChartRequest> {
  const { metadata, spec } = chart;
  let bytesLeft = SECRETS_MIB_MAX * 2 ** 20;
  const read = async (name: string, keys: readonly string[]): Promise<string[]> => {
    const secret = await callApi(
      session,
      { method: 'GET', path: secretPath(metadata.namespace!, name) },
      'SecretNotFound',
    );
    const { data = {} } = secret as { data?: Record<string, string> };
    return keys.map((key) => {
      if (!Object.hasOwn(data, key)) throw new HelmError('SecretNotFound', `the Secret ${name} has no key ${key}`);
      const bytes = Buffer.from(data[key] ?? '', 'base64');
      if ((bytesLeft -= bytes.length) < 0)
        throw new HelmError('ChartInvalid', `the keys of valuesSecrets have more than ${SECRETS_MIB_MAX} MiB in all`);
      try {
        return decodeText(bytes);
      } catch (error) {
        throw new HelmError(
          'ChartInvalid',
          `cannot read the key ${key} of the Secret ${name}: ${(error as Error).message}`,
        );
      }
    });
  };
  const values = [spec.valuesContent ?? '', JSON.stringify(spec.values ?? {})];
  for (const { name, keys = ['values.yaml'] } of spec.valuesSecrets ?? []) values.push(...(await read(name, keys)));
  const login = spec.authSecret && (await read(spec.authSecret.name, ['username', 'password']));
  const [username = '', password = ''] = (login ?? []).map((text) => text.replace(/\r?\n$/, ''));
  const [dockerConfig] = spec.dockerRegistrySecret
    ? await read(spec.dockerRegistrySecret.name, ['.dockerconfigjson'])
    : [];
  return { release: releaseOfChart(chart), spec, values, login: login && { username, password }, dockerConfig };
}

/** Helm never updates the contents of `crds`. Nothing here deletes a CRD. */
async function applyDefinitions(
  session: HelmSession,
  definitions: readonly ChartDefinition[],
  clock: Clock,
): Promise<void> {
  const pathOf = ({ name }: ChartDefinition) =>
    `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${encodeURIComponent(name)}`;
  for (const definition of definitions) {
    const path = `${pathOf(definition)}?fieldManager=helm&force=true`;
    await callApi(
      session,
      { method: 'PATCH', path, body: definition.json, contentType: 'application/apply-patch+yaml' },
      'CRDFailed',
    );
  }
  for (const definition of definitions) {
    for (let checks = 1; ; checks++) {
      const { status } = await callApi(session, { method: 'GET', path: pathOf(definition) }, 'CRDFailed');
      if (conditionOf<Condition>(status?.conditions, 'Established')?.status === 'True') break;
      if (checks >= ESTABLISHED_CHECKS_MAX)
        throw new HelmError('CRDFailed', `the CRD ${definition.name} is not established; see its conditions`);
      await sleep(clock, ESTABLISHED_INTERVAL_MS);
    }
  }
}
