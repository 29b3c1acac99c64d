/** Lists what a gateway serves: the verbs in its discovery that it actually responds to. */
import { bootstrapObjects } from '../../../../schemas/kinds/core/bootstrap-objects.js';
import { NotFoundError } from '../../../../schemas/errors.js';
import { startStage } from '../../../harness/stage/stage.js';
import { aGateway, type Answer, type SendRequest } from '../../../harness/stage/on-stage.js';
import type { ApiRow } from './stable-api.js';

interface Listed {
  readonly name: string;
  readonly kind: string;
  readonly group?: string;
  readonly version?: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
}

const absent = async () => {
  throw new NotFoundError({ group: '', resource: 'pods', name: 'none' });
};

/** A gateway with all features, in front of an in-memory control plane. */
export async function wholeGateway(): Promise<SendRequest> {
  const { controlPlane } = await startStage();
  const address = { apiHost: '10.0.0.1', apiPort: 6443, serviceAddress: '10.96.0.1' };
  // Pods need their service account, which a controller normally creates.
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace: 'default', name: 'default' } };
  await controlPlane.ensure([...bootstrapObjects({ caCertificatePem: '', ...address }), account]);
  return aGateway(controlPlane, {
    podStreams: { log: absent, upgrade: absent },
    podBinder: { bind: absent },
    proxy: { pass: absent, upgrade: absent },
    tokens: {
      issuer: '',
      audiences: [],
      keys: [],
      issue: () => ({ token: '', expiresAtMs: 0, audiences: [], credential: '' }),
      review: async () => undefined,
    },
  });
}

export async function servedApi(): Promise<ApiRow[]> {
  const ask = await wholeGateway();
  const { groups } = (await ask('GET', '/apis')).body as { groups: { versions: { groupVersion: string }[] }[] };
  const versions = ['v1', ...groups.flatMap((group) => group.versions.map(({ groupVersion }) => groupVersion))];
  const rows = await Promise.all(versions.map((groupVersion) => rowsOf(ask, groupVersion)));
  return rows.flat();
}

const rootOf = (groupVersion: string) =>
  groupVersion.includes('/') ? `/apis/${groupVersion}` : `/api/${groupVersion}`;

async function rowsOf(ask: SendRequest, groupVersion: string): Promise<ApiRow[]> {
  const { resources } = (await ask('GET', rootOf(groupVersion))).body as { resources: Listed[] };
  return Promise.all(resources.map((resource) => rowOf(ask, groupVersion, resource)));
}

async function rowOf(ask: SendRequest, groupVersion: string, listed: Listed): Promise<ApiRow> {
  const { name: resource, kind, group = '', version, namespaced, shortNames = [], categories = [] } = listed;
  const own = version === undefined ? '' : `${group ? `${group}/` : ''}${version}.`;
  const verbs: string[] = [];
  for (const verb of listed.verbs) if (await isAnswered(ask, groupVersion, listed, verb)) verbs.push(verb);
  return { groupVersion, resource, kind: own + kind, namespaced, verbs, shortNames, categories };
}

/** The method, query, body and content type for each verb. None of these requests changes anything. */
const REQUESTS: Readonly<Record<string, readonly [string, string, string?, string?]>> = {
  create: ['POST', '?dryRun=All', '{}'],
  delete: ['DELETE', '?dryRun=All'],
  deletecollection: ['DELETE', '?dryRun=All&labelSelector=none'],
  get: ['GET', ''],
  list: ['GET', ''],
  patch: ['PATCH', '?dryRun=All', '{}', 'application/merge-patch+json'],
  update: ['PUT', '?dryRun=All', '{}'],
  watch: ['GET', '?watch=1&resourceVersionMatch=Exact'], // Invalid, so the watch handler rejects it if there is one.
};

async function isAnswered(
  ask: SendRequest,
  groupVersion: string,
  { name, namespaced }: Listed,
  verb: string,
): Promise<boolean> {
  const [resource, subresource] = name.split('/');
  const [method, query, body, type = 'application/json'] = REQUESTS[verb] as (typeof REQUESTS)[string];
  const isOfAll = ['deletecollection', 'list', 'watch'].includes(verb) || (verb === 'create' && !subresource);
  const place = `${rootOf(groupVersion)}${namespaced ? '/namespaces/default' : ''}/${resource}`;
  const path = isOfAll ? place : `${place}/none${subresource ? `/${subresource}` : ''}`;
  return !isRefused(await ask(method, path + query, body, { 'content-type': type }));
}

/** Whether the route is not served at all. That 404 differs from the one for a missing object. */
export const isRefused = ({ status, body }: Answer): boolean =>
  status === 405 || status === 501 || (status === 404 && body.details?.kind === undefined);
