/** Answers gateways' queries about deleted volumes. The gateway has authorized them. */
import type { TrashTarget } from '../../schemas/messages/deleted-volumes.js';
import { type PodVolumes, VolumeError } from './pod-volumes.js';
import type { VolumeTrash } from './volume-trash.js';

export async function requireTrash({ trash }: PodVolumes): Promise<VolumeTrash> {
  if (!trash) throw new VolumeError('a simulated node keeps no deleted volumes');
  return trash.open();
}

export const trashQueries = (volumes: PodVolumes) => ({
  'deleted-volumes': async (request: unknown, send: (items: readonly unknown[]) => Promise<void>) => {
    const { namespace } = request as Partial<TrashTarget>;
    for (const item of (await volumes.trash?.openIfUsed())?.list() ?? [])
      if (!namespace || item.namespace === namespace) await send([item]);
  },
  'assign-volume': async (target: unknown) => (await requireTrash(volumes)).assign(target as TrashTarget),
  'purge-volume': async (target: unknown) => (await requireTrash(volumes)).purge(target as TrashTarget),
});
