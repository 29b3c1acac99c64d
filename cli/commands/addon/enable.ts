/** `troupe addon enable`. It writes a HelmChart, which the control plane installs. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import type { ApiObject } from '../../../client/session.js';
import { withClient } from '../../../client/with-client.js';
import { readDocuments } from '../../../schemas/encoding/yaml/read-documents.js';
import { isJsonObject, type JsonObject } from '../../../schemas/patch/json-value.js';
import { mergeValues } from '../../../features/manifests/chart-values.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { DEFAULT_ISSUER } from '../../../schemas/domains/issuance.js';
import { type AcmeSettings, acmeIssuer, applyIssuer, CERT_MANAGER, readIssuer } from './acme-issuer.js';
import { addonObjects, pinOf, stateOf } from './addon-chart.js';
import { pathsOf, readChart, waitForAddon } from './addon-client.js';
import { type Addon, findAddon } from './catalogue.js';
import { stdout } from '../../../server/process/terminal.js';

interface EnableOptions extends ConnectOptions {
  readonly values?: readonly string[];
  readonly repo?: string;
  readonly archive?: string;
  readonly upgrade?: boolean;
  readonly acmeEmail?: string;
  readonly acmeServer?: string;
  readonly acmeCa?: string;
  readonly acmeWait?: string;
  readonly wait: boolean;
  readonly timeout: number;
}

/** Both must fit into the HelmChart. */
const FILE_BYTES_MAX = 512 * 1024;

/** Idempotent. Throws one line, and changes nothing if the input is invalid. */
export async function enableAddon(name: string, options: EnableOptions): Promise<void> {
  const addon = findAddon(name);
  const values = options.values?.flatMap(readValues).reduce(mergeValues, {});
  const acme = readAcmeSettings(name, options);
  await withClient(options, async (client) => {
    const chart = await readChart(client, addon);
    const { status, message } = stateOf(addon, chart);
    if (status === 'Unmanaged') throw new Error(`cannot enable ${name}: ${message}`);
    if (chart?.metadata.deletionTimestamp) throw new Error(`cannot enable ${name}: it is still being disabled`);
    if (!chart) await assertNoRelease(client, addon);
    const { version, digest } = pinOf(addon, chart, options.upgrade);
    const chartContent = options.archive === undefined ? undefined : readArchive(options.archive, version, digest);
    const liveIssuer = name === CERT_MANAGER ? await readIssuer(client) : undefined;
    const issuer = acme && acmeIssuer(liveIssuer, acme);
    await applyAll(client, addon, addonObjects(addon, chart, { ...options, values, chartContent }));
    if (options.wait) await waitForAddon(client, addon, 'Ready', options.timeout);
    const result = options.wait ? 'is ready' : 'is being installed';
    stdout.line(`${name} ${version} ${result} in the namespace ${addon.namespace}.`);
    const upgrade = followUpLine('addon', ['enable', name, '--upgrade']);
    if (version !== addon.version) stdout.line(`The catalogue has ${addon.version}: run \`${upgrade}\`.`);
    if (issuer) {
      const server = await applyIssuer(client, issuer, options.timeout);
      stdout.line(`The ClusterIssuer ${DEFAULT_ISSUER} obtains certificates from ${server}.`);
    } else if (name === CERT_MANAGER && !liveIssuer)
      stdout.line("For certificates from Let's Encrypt, run the command again with --acme-email ADDRESS.");
  });
}

function readAcmeSettings(name: string, options: EnableOptions): AcmeSettings | undefined {
  const { acmeEmail: email, acmeServer: server, acmeCa, acmeWait: wait } = options;
  if ((email ?? server ?? acmeCa ?? wait) === undefined) return undefined;
  if (name !== CERT_MANAGER) throw new Error(`the --acme flags apply only to ${CERT_MANAGER}`);
  if (!options.wait) throw new Error('the issuer can be created only when cert-manager is ready: remove --no-wait');
  return { email, server, wait, caBundle: acmeCa === undefined ? undefined : readSmallFile(acmeCa).toString('base64') };
}

async function applyAll(client: ClusterClient, addon: Addon, objects: readonly ApiObject[]): Promise<void> {
  // The dry run keeps a rejected HelmChart from leaving a cluster-admin account behind.
  for (const dryRun of ['All', undefined])
    for (const [at, where] of pathsOf(addon).entries()) {
      const query = { fieldManager: 'troupe-addon', force: 'true', fieldValidation: 'Strict', dryRun };
      await client.json('PATCH', where, { query, body: objects[at], contentType: 'application/apply-patch+yaml' });
    }
}

/** Taking over a release would discard its values, and `disable` would uninstall it. */
async function assertNoRelease(client: ClusterClient, { name, namespace }: Addon): Promise<void> {
  const query = { labelSelector: `owner=helm,name=${name},status notin (uninstalled,superseded)`, limit: '1' };
  const [found] = (await client.get<{ items: readonly ApiObject[] }>('/api/v1/secrets', query)).items;
  if (!found) return;
  const where = found.metadata.namespace ?? namespace;
  throw new Error(
    `cannot enable ${name}: Helm has already installed it in the namespace ${where}; keep or uninstall it`,
  );
}

function readSmallFile(file: string): Buffer {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile()) throw new Error(`cannot read ${file}: ${stats ? 'it is not a regular file' : 'no such file'}`);
  if (stats.size > FILE_BYTES_MAX) throw new Error(`${file} is larger than ${FILE_BYTES_MAX / 1024} KiB`);
  return readFileSync(file);
}

function readValues(file: string): JsonObject[] {
  if (file === '') return [];
  const bytes = readSmallFile(file);
  try {
    return readDocuments(bytes).map(({ value }) => {
      if (isJsonObject(value)) return value;
      throw new Error('the values must be a map');
    });
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`, { cause: error });
  }
}

function readArchive(file: string, version: string | undefined, digest: string | undefined): string {
  const bytes = readSmallFile(file);
  const actual = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  if (actual !== digest) throw new Error(`${file} is not version ${version} of the chart: ${actual} is not ${digest}`);
  return bytes.toString('base64');
}
