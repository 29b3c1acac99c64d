/** Finds the volume directories that the control plane accounts for. */
import { directoryOfVolume } from '../../schemas/kinds/storage/directory-volumes.js';
import { undeletedName } from '../../schemas/messages/deleted-volumes.js';
import type { PersistentVolume } from '../../schemas/meta/object.js';
import type { CacheEntry } from '../views/resource-cache.js';

export type IsKnown = (volume: string, node: string) => boolean;

/** A directory exists before its PersistentVolume, and one that an administrator wrote may name it by its path. */
export function knownVolumes(volumes: readonly CacheEntry[], claims: readonly CacheEntry[]): IsKnown {
  const byName = new Map(volumes.map((entry) => [entry.name, entry]));
  const claimed = new Set(claims.map(({ uid }) => `pvc-${uid}`));
  const inPath = (entry: CacheEntry) => {
    const { local, hostPath } = (entry.object as PersistentVolume).spec;
    return (local ?? hostPath)?.path.split(/[_/]/).map((part) => ({ part, entry })) ?? [];
  };
  let byPart: ReadonlyMap<string, readonly { entry: CacheEntry }[]> | undefined;
  return (volume, node) => {
    // A node that was lost keeps its copy of a volume that has since been restored elsewhere.
    const isHere = (entry: CacheEntry | undefined): boolean =>
      !!entry && (directoryOfVolume(entry.object as PersistentVolume)?.nodes.includes(node) ?? true);
    if (byName.has(volume) ? isHere(byName.get(volume)) : claimed.has(volume)) return true;
    if (isHere(byName.get(undeletedName(volume)))) return true;
    byPart ??= Map.groupBy(volumes.flatMap(inPath), ({ part }) => part);
    return byPart.get(volume)?.some(({ entry }) => isHere(entry)) ?? false;
  };
}
