/**
 * The ImageLocality score: favours nodes that already have the pod's images, weighted by size. An image on few nodes
 * counts less, so that pods do not pile up on those nodes.
 */
import { bytesOf, imageIds, type NodeImages } from '../facts/images.js';

const MIB = 1024 * 1024;
const BYTES_MIN = 23 * MIB;
const BYTES_MAX_PER_IMAGE = 1000 * MIB;

/** A pod's image IDs, and for each the fraction of the cluster's nodes that have it. */
export interface PodImages {
  readonly ids: readonly number[];
  readonly spread: readonly number[];
}

/** Counts the nodes that have each image. */
export class ImageSpread {
  readonly #nodes = new Map<number, number>();
  #total = 0;

  /** Applies a node change. `before` is undefined for a new node, and `after` for a removed one. */
  change(before: NodeImages | undefined, after: NodeImages | undefined): void {
    if (before) this.remove(before);
    if (after) this.add(after);
  }

  add({ ids }: NodeImages): void {
    this.#total++;
    for (const id of ids) this.#nodes.set(id, (this.#nodes.get(id) ?? 0) + 1);
  }

  remove({ ids }: NodeImages): void {
    this.#total--;
    for (const id of ids) {
      const nodes = (this.#nodes.get(id) ?? 0) - 1;
      if (nodes > 0) this.#nodes.set(id, nodes);
      else this.#nodes.delete(id);
    }
  }

  /** Returns the fraction of nodes that have each image, or undefined if no node has any of them. */
  of(names: readonly string[]): readonly number[] | undefined {
    if (this.#nodes.size === 0 || this.#total === 0) return undefined;
    const spread = imageIds(names).map((id) => (this.#nodes.get(id) ?? 0) / this.#total);
    return spread.some((part) => part > 0) ? spread : undefined;
  }
}

/** Computed once per call for bids. `spread` comes from `ImageSpread.of`. */
export const podImages = (names: readonly string[], spread: readonly number[] | undefined): PodImages | undefined =>
  spread && { ids: imageIds(names), spread };

/** Returns a score from 0 to 100. */
export function imageLocality(images: NodeImages, { ids, spread }: PodImages): number {
  let sum = 0;
  for (let i = 0; i < ids.length; i++) if (spread[i]! > 0) sum += bytesOf(images, ids[i]!) * spread[i]!;
  const max = BYTES_MAX_PER_IMAGE * ids.length;
  if (sum <= BYTES_MIN) return 0;
  return sum >= max ? 100 : (100 * (sum - BYTES_MIN)) / (max - BYTES_MIN);
}
