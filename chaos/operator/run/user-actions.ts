/** Does to a cluster what a scenario's user does. Each function throws a one-line Error if the API server refuses. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { pathOf } from '../../../client/resource-types.js';
import type { ApiObject } from '../../../client/session.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Target } from '../scenario/scenario.js';
import type { ClusterMirror } from './cluster-mirror.js';

const NAMESPACE = 'default';
const ESTABLISHED_MS_MAX = 15_000;
const FIRST_KINDS = ['CustomResourceDefinition', 'Namespace'];

interface Cluster {
  readonly client: ClusterClient;
  readonly mirror: ClusterMirror;
}

/** Applies the objects on the server's side. Returns whether any was new. */
export async function applyObjects(cluster: Cluster, objects: readonly ApiObject[]): Promise<boolean> {
  const { true: first = [], false: others = [] } = Object.groupBy(
    objects,
    ({ kind }) => `${FIRST_KINDS.includes(kind)}`,
  );
  let isAnyNew = false;
  for (const object of [...first, ...others]) isAnyNew = (await applyObject(cluster, object)) || isAnyNew;
  for (const { spec } of first.filter(({ kind }) => kind === 'CustomResourceDefinition'))
    await untilServed(cluster.mirror, ({ all }) =>
      all.some((it) => it.group === spec.group && it.kind === spec.names.kind),
    );
  return isAnyNew;
}

async function untilServed(mirror: ClusterMirror, isServed: (types: ClusterMirror['types']) => boolean): Promise<void> {
  for (const endMs = performance.now() + ESTABLISHED_MS_MAX; performance.now() < endMs; await sleep(20)) {
    await mirror.update();
    if (isServed(mirror.types)) return;
  }
}

async function applyObject({ client, mirror }: Cluster, object: ApiObject): Promise<boolean> {
  const { apiVersion, kind, metadata } = object;
  await untilServed(mirror, (types) => !!types.find(apiVersion, kind));
  const where = pathOf(mirror.types.requireForObject(apiVersion, kind), metadata.namespace ?? NAMESPACE, metadata.name);
  const isNew = !(await exists(client, where));
  const body = { ...object, metadata: { ...metadata, resourceVersion: undefined, managedFields: undefined } };
  const query = { fieldManager: 'troupe-chaos', force: 'true', fieldValidation: 'Strict' };
  await client.json('PATCH', where, { query, body, contentType: 'application/apply-patch+yaml' }).catch(adviseSetup);
  return isNew;
}

function adviseSetup(error: unknown): never {
  if (!(error instanceof ServerError && error.status.code === 404)) throw error;
  throw new Error(`${error.message}. Create it in a scenario's \`setup\``, { cause: error });
}

const exists = (client: ClusterClient, where: string): Promise<boolean> =>
  client.get(where).then(
    () => true,
    (error: unknown) =>
      error instanceof ServerError && error.status.code === 404 ? false : Promise.reject(error as Error),
  );

/** Returns the objects as they were. */
export async function deleteObjects({ client, mirror }: Cluster, targets: readonly Target[]): Promise<KubeObject[]> {
  const deleted: KubeObject[] = [];
  for (const { type: word, name, namespace = NAMESPACE } of targets) {
    const where = pathOf(mirror.types.named(word), namespace, name);
    deleted.push(await client.get<KubeObject>(where));
    await client.json('DELETE', where, { body: { propagationPolicy: 'Background' } });
  }
  return deleted;
}
