/**
 * Creates missing bootstrap objects, reconciles the default roles, and updates objects that contain the API's address.
 */
import { withDialableServer } from '../../migrations/readers/schemas/kinds/core/cluster-info.js';
import type { Draft, ResourceClient } from '../../runtime/writes/resource-client.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { AlreadyExistsError, ConflictError } from '../../schemas/errors.js';
import { withApiAddresses } from '../../schemas/kinds/core/api-service-objects.js';
import { type NewObject } from '../../schemas/kinds/core/bootstrap-objects.js';
import { reconcileDefaultRole } from '../../schemas/kinds/access/reconcile-default-role.js';
import { reconcileFlowControlObject } from '../../schemas/kinds/flow-control/reconcile-flow-control.js';
import { withSecondRange } from '../../schemas/kinds/networking/service-cidr.js';
import { kindByGvk } from '../../schemas/kind-registry.js';
import { type KubeObject, keyOf } from '../../schemas/meta/object.js';

/** Created first because other objects depend on them. */
const FIRST = ['Namespace', 'ServiceCIDR'];

/** Objects of one kind share a commit. Idempotent, and safe to run in several processes at once. */
export async function ensureObjects(
  caches: ResourceCaches,
  client: ResourceClient,
  objects: readonly Draft[],
): Promise<void> {
  const isFirst = ({ kind }: Draft) => FIRST.includes(kind);
  const ensureAll = (some: readonly Draft[]) => Promise.all(some.map((object) => ensure(caches, client, object)));
  await ensureAll(objects.filter(isFirst));
  await ensureAll(objects.filter((object) => !isFirst(object)));
}

async function ensure(caches: ResourceCaches, client: ResourceClient, object: Draft): Promise<void> {
  const [group, version] = object.apiVersion.includes('/') ? object.apiVersion.split('/') : ['', object.apiVersion];
  const definition = kindByGvk(group!, version!, object.kind)!;
  const cache = await caches.forGet(definition.type);
  const key = keyOf(object.metadata.namespace, object.metadata.name!);
  const existing = (cache ? cache.get(key) : await caches.readFromStore(definition.type, key))?.object;
  try {
    if (existing) await update(client, definition.type, existing, object);
    else await client.create(definition.type, object);
  } catch (error) {
    // Another process did it first.
    if (!(error instanceof AlreadyExistsError || error instanceof ConflictError)) throw error;
  }
}

async function update(client: ResourceClient, type: string, existing: KubeObject, object: Draft): Promise<void> {
  const role = reconcileDefaultRole(existing, object as NewObject);
  const flow = reconcileFlowControlObject(existing, object);
  const ranges = withSecondRange(existing, object);
  const info = withDialableServer(existing, object as NewObject);
  const wanted =
    [role, flow, ranges, info].find((candidate) => candidate !== existing) ?? withApiAddresses(existing, object);
  if (wanted === existing) return;
  const { uid, resourceVersion } = existing.metadata;
  if (wanted !== object) {
    await client.replace(type, wanted as KubeObject, { preconditions: { uid, resourceVersion } });
    return;
  }
  await client.delete(type, keyOf(existing.metadata.namespace, existing.metadata.name), { preconditions: { uid } });
  await client.create(type, object);
}
