/** Finds the volume directories that the control plane accounts for. */
import { undeletedName } from '../../schemas/messages/deleted-volumes.js';
import type { PersistentVolume } from '../../schemas/meta/object.js';
import type { CacheEntry } from '../views/resource-cache.js';

/** A directory exists before its PersistentVolume, and one that an administrator wrote may name it by its path. */
export function knownVolumes(
  volumes: readonly CacheEntry[],
  claims: readonly CacheEntry[],
): (volume: string) => boolean {
  const names = new Set([...volumes.map(({ name }) => name), ...claims.map(({ uid }) => `pvc-${uid}`)]);
  const inPath = ({ object }: CacheEntry): string[] => {
    const { local, hostPath } = (object as PersistentVolume).spec;
    return (local ?? hostPath)?.path.split(/[_/]/) ?? [];
  };
  let inPaths: ReadonlySet<string> | undefined;
  return (volume) =>
    names.has(volume) || names.has(undeletedName(volume)) || (inPaths ??= new Set(volumes.flatMap(inPath))).has(volume);
}
