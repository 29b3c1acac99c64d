/** Does to a cluster what a scenario's user does. Each function throws a one-line Error if the API server refuses. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { pathOf } from '../../../client/resource-types.js';
import { hasCode } from '../../../client/server-error.js';
import type { ApiObject } from '../../../client/session.js';
import { ForegroundClock, pollUntil } from '../../../runtime/process/clock.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Target } from '../scenario/scenario.js';
import type { ClusterMirror } from './cluster-mirror.js';

const NAMESPACE = 'default';
const ESTABLISHED_MS_MAX = 15_000;
const POLL_MS = 20;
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
  await pollUntil(new ForegroundClock(), { deadlineMs: ESTABLISHED_MS_MAX, intervalMs: POLL_MS }, async () => {
    await mirror.update();
    return isServed(mirror.types);
  });
}

async function applyObject({ client, mirror }: Cluster, object: ApiObject): Promise<boolean> {
  const { apiVersion, kind, metadata } = object;
  await untilServed(mirror, (types) => !!types.find(apiVersion, kind));
  const where = pathOf(mirror.types.requireForObject(apiVersion, kind), metadata.namespace ?? NAMESPACE, metadata.name);
  const isNew = !(await client.find(where));
  const body = { ...object, metadata: { ...metadata, resourceVersion: undefined, managedFields: undefined } };
  const query = { fieldManager: 'troupe-chaos', force: 'true', fieldValidation: 'Strict' };
  await client.json('PATCH', where, { query, body, contentType: 'application/apply-patch+yaml' }).catch(adviseSetup);
  return isNew;
}

function adviseSetup(error: unknown): never {
  if (!hasCode(error, 404)) throw error;
  throw new Error(`${error.message}. Create it in a scenario's \`setup\``, { cause: error });
}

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
