/** Names the claims that a purge deletes with the nodes' Docker volumes. The data directory does not show them. */
import { ClusterClient, MACHINE_CLIENT } from '../../../client/cluster-client.js';
import { directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import type { PersistentVolume } from '../../../schemas/meta/object.js';

const ANSWER_MS_MAX = 5_000;

/** Returns `namespace/name`. Throws if the API does not answer. */
export async function readEngineClaims(data: string): Promise<string[]> {
  const client = await ClusterClient.connect({ data }, MACHINE_CLIENT);
  const call = { signal: AbortSignal.timeout(ANSWER_MS_MAX) };
  const items = await client
    .list<PersistentVolume>('/api/v1/persistentvolumes', {}, call)
    .finally(() => client.close());
  const claims = items.filter((volume) => directoryOfVolume(volume)).flatMap(({ spec }) => spec.claimRef ?? []);
  return claims.map(({ namespace, name }) => `${namespace}/${name}`).sort();
}
