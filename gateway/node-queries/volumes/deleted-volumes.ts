/** /troupe/v1/deleted-volumes: the volumes in the nodes' trash and, with `unknown=true`, those without a PersistentVolume. */
import { BadRequestError, NotFoundError, ServiceUnavailableError } from '../../../schemas/errors.js';
import {
  type DeletedVolume,
  type DeletedVolumeList,
  type TrashItem,
  type TrashTarget,
  undeletedName,
} from '../../../schemas/messages/deleted-volumes.js';
import { directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import type { PersistentVolume } from '../../../schemas/meta/object.js';
import { compileScope } from '../../../schemas/messages/node-queries.js';
import type { ApiResponse } from '../../api-request.js';
import { jsonResponse } from '../../respond.js';
import { authorizePods, authorizeWhole } from '../pod-scope.js';
import { nodesOf, type QueryCall, querierOf } from '../query-call.js';
import { type IsKnown, knownVolumes } from '../../../runtime/services/known-volumes.js';

const TIMEOUT_MS = 10_000;
/** Bounds the gateway's memory. */
const RESPONSE_CHARACTERS_MAX = 32 * 1024 ** 2;

/** GET. Only a user who may list claims cluster-wide sees the volumes of deleted namespaces. */
export async function listDeletedVolumes(call: QueryCall): Promise<ApiResponse> {
  const scope = await authorizePods(call);
  const isVisible = compileScope(scope);
  const [namespaces, volumes] = await Promise.all([
    freshCache(call, 'namespaces'),
    freshCache(call, 'persistentvolumes'),
  ]);
  const isUnknown = wantsUnknown(call);
  const isKnown = isUnknown ? await readKnown(call) : () => true;
  const isUndeleted = (volume: string, node: string): boolean => {
    const successor = volumes.get(undeletedName(volume))?.object as PersistentVolume | undefined;
    // After a restore, another node can have its own copy of the same volume.
    return successor !== undefined && (directoryOfVolume(successor)?.nodes.includes(node) ?? true);
  };
  const items: DeletedVolume[] = [];
  let characters = 0;
  const receive = (node: string, received: readonly TrashItem[]) => {
    for (const item of received) {
      const { namespace, namespaceUid, claim, volume, deletedAt } = item;
      if ([namespace, claim, volume, deletedAt].some((text) => typeof text !== 'string'))
        throw new Error('the node sent an invalid item');
      if (!isVisible({ namespace, namespaceUid, pod: claim })) continue;
      if (item.isUnknown ? isKnown(volume, node) : isUndeleted(volume, node)) continue;
      characters += JSON.stringify(item).length;
      if (characters > RESPONSE_CHARACTERS_MAX) throw new Error('too many deleted volumes; select a namespace');
      const isFromDeletedNamespace = !namespaceUid || namespaces.get(namespace)?.uid !== namespaceUid;
      items.push({ ...item, node, isFromDeletedNamespace });
    }
  };
  const query = { name: 'deleted-volumes', request: () => ({ namespace: scope.namespace, isUnknown }), receive };
  const failures = await querierOf(call).queryAll(await nodesOf(call), query, TIMEOUT_MS);
  items.sort((a, b) => (a.deletedAt < b.deletedAt ? -1 : 1));
  return jsonResponse(200, { items, failures } satisfies DeletedVolumeList);
}

/** POST. Gives a volume of a deleted namespace to the namespace that has its name now. */
export async function assignDeletedVolume(call: QueryCall): Promise<ApiResponse> {
  const target = await authorizeTarget(call);
  const namespaceUid = (await freshCache(call, 'namespaces')).get(target.namespace)?.uid;
  if (!namespaceUid) throw new NotFoundError({ group: '', resource: 'namespaces', name: target.namespace });
  return changeTrash(call, 'assign-volume', { ...target, namespaceUid });
}

/** DELETE. Erases a volume before it expires. */
export async function purgeDeletedVolume(call: QueryCall): Promise<ApiResponse> {
  return changeTrash(call, 'purge-volume', await authorizeTarget(call));
}

async function authorizeTarget(call: QueryCall): Promise<TrashTarget> {
  await authorizeWhole(call, { namespace: undefined }); // A RoleBinding must not grant this.
  const { query } = call;
  if (query.has('dryRun')) throw new BadRequestError('the parameter dryRun is not supported');
  const wrong = ['node', 'namespace', 'volume'].find((name) => query.all(name).length !== 1 || !query.get(name));
  if (wrong) throw new BadRequestError(`the parameter ${wrong} is required exactly once`);
  const target = { namespace: query.get('namespace'), volume: query.get('volume') };
  if (!wantsUnknown(call)) return target;
  if ((await readKnown(call))(target.volume, query.get('node')))
    throw new BadRequestError(`the volume ${target.volume} belongs to a PersistentVolume or a claim`);
  return { ...target, isUnknown: true };
}

const wantsUnknown = ({ query }: QueryCall): boolean => query.get('unknown') === 'true';

async function readKnown(call: QueryCall): Promise<IsKnown> {
  const claims = (await freshCache(call, 'persistentvolumeclaims')).list();
  return knownVolumes((await freshCache(call, 'persistentvolumes')).list(), claims);
}

async function changeTrash(call: QueryCall, name: string, target: TrashTarget): Promise<ApiResponse> {
  const query = { name, request: () => target, receive: () => {} };
  const [failure] = await querierOf(call).queryAll(await nodesOf(call), query, TIMEOUT_MS);
  if (failure) throw new ServiceUnavailableError(`node ${failure.node}: ${failure.message}`);
  return jsonResponse(200, { kind: 'Status', apiVersion: 'v1', status: 'Success' });
}

export async function freshCache({ deps }: QueryCall, type: string) {
  const cache = await deps.caches.of(type);
  await cache.fresh();
  return cache;
}
