/** Answers gateways' queries about deleted volumes. The gateway has authorized them. */
import type { TrashTarget } from '../../schemas/messages/deleted-volumes.js';
import { type PodVolumes, VolumeError } from './pod-volumes.js';
import type { VolumeTrash } from './volume-trash.js';
import { asDeletedClaim } from './unclaimed-names.js';

/** If `target` is a stack's volume without a claim, moves it into the trash first. */
export async function trashWith({ trash, unclaimed }: PodVolumes, target: TrashTarget): Promise<VolumeTrash> {
  if (!trash) throw new VolumeError('a simulated node keeps no deleted volumes');
  await unclaimed?.discard((one) => one.namespace === target.namespace && asDeletedClaim(one).volume === target.volume);
  return trash.open();
}

export const trashQueries = (volumes: PodVolumes) => ({
  'deleted-volumes': async (request: unknown, send: (items: readonly unknown[]) => Promise<void>) => {
    const { namespace, isUnknown } = request as Partial<TrashTarget>;
    const deleted = (await volumes.trash?.openIfUsed())?.list() ?? [];
    const outside = (isUnknown && volumes.trash?.listOutside()) || [];
    const measured = (await volumes.sizes?.list()) ?? [];
    for (const item of [...deleted, ...outside, ...(volumes.unclaimed?.list() ?? [])]) {
      if (namespace && item.namespace !== namespace) continue;
      const own = measured.find(({ volume, isDeleted }) => volume === item.volume && isDeleted === !item.isUnknown);
      await send([{ ...item, used: own?.size.used }]);
    }
  },
  'volume-directories': (_: unknown, send: (items: readonly unknown[]) => Promise<void>) =>
    send(volumes.trash?.listOutside() ?? []),
  'assign-volume': async (target: unknown) =>
    (await trashWith(volumes, target as TrashTarget)).assign(target as TrashTarget),
  'purge-volume': async (target: unknown) =>
    (await trashWith(volumes, target as TrashTarget)).purge(target as TrashTarget),
});
