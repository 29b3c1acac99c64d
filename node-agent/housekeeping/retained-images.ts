/**
 * Selects the unused images that a node in a site keeps, because downloading them again could take hours: the previous
 * and the next version of each application. Pure.
 */
import { type PulledImage, repositoryOf } from './pulled-images.js';

/** The images of a repository that the node has not used for this long belong to an application that was removed. */
const IDLE_MS_MAX = 86_400_000;

/** Returns image IDs. `inUse` holds IDs. */
export function retainedImages(
  pulled: ReadonlyMap<string, PulledImage>,
  inUse: ReadonlySet<string>,
  nowMs: number,
): ReadonlySet<string> {
  const retained = new Set<string>();
  for (const entries of Map.groupBy(pulled, ([key]) => repositoryOf(key)).values()) {
    const newestFirst = entries.map(([, image]) => image).sort((a, b) => b.pulledAtMs - a.pulledAtMs);
    if (newestFirst.every(({ usedAtMs, pulledAtMs }) => nowMs - Math.max(usedAtMs, pulledAtMs) > IDLE_MS_MAX)) continue;
    const unused = newestFirst.filter(({ id }) => !inUse.has(id)).sort((a, b) => b.usedAtMs - a.usedAtMs);
    // Between an old pod and its replacement, the current image is unused too.
    const recent = unused.slice(0, unused.length === newestFirst.length ? 2 : 1);
    for (const { id } of [newestFirst[0]!, ...recent]) retained.add(id);
  }
  return retained;
}
