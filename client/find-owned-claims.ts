/** Finds the claims that the garbage collector would delete together with some objects. */
import { type KubeObject, keyOfObject } from '../schemas/meta/object.js';
import type { ClusterClient } from './cluster-client.js';
import { pathOf, type ResourceType } from './resource-types.js';
import type { ApiObject } from './session.js';

const groupOf = (apiVersion: string): string => apiVersion.split('/').at(-2) ?? '';

/** Returns their keys. It follows owners of owners. A pod's ephemeral volumes do not count. */
export async function findOwnedClaims(
  client: ClusterClient,
  types: readonly ResourceType[],
  owners: readonly ApiObject['metadata'][],
): Promise<string[]> {
  const isDeleted = new Map(owners.map(({ uid }) => [uid, true]));
  const hasDeletedOwner = async ({ metadata }: KubeObject): Promise<boolean> => {
    for (const { apiVersion, kind, name, uid } of metadata.ownerReferences ?? []) {
      if (apiVersion === 'v1' && kind === 'Pod') continue;
      if (!isDeleted.has(uid)) {
        isDeleted.set(uid, false); // References may form a cycle.
        const type = types.find((one) => one.kind === kind && one.group === groupOf(apiVersion));
        const owner = type && (await client.find<KubeObject>(pathOf(type, metadata.namespace, name)));
        isDeleted.set(uid, owner?.metadata?.uid === uid && (await hasDeletedOwner(owner)));
      }
      if (isDeleted.get(uid)) return true;
    }
    return false;
  };
  const [namespace, ...others] = new Set(owners.map((owner) => owner.namespace));
  const scope = namespace && others.length === 0 ? `/namespaces/${namespace}` : '';
  const { items } = await client.get<{ items: readonly KubeObject[] }>(`/api/v1${scope}/persistentvolumeclaims`);
  const keys: string[] = [];
  for (const claim of items) if (await hasDeletedOwner(claim)) keys.push(keyOfObject(claim));
  return keys;
}
