/** ImageLocality: better where the pod's images are already, by their size; an image that few nodes have counts little, so that these don't run hot. Pure. */
import { bytesOf, imageIds, type NodeImages } from '../facts/images.js';

const MIB = 1024 * 1024;
const BYTES_MIN = 23 * MIB;
const BYTES_MAX_PER_IMAGE = 1000 * MIB;

/** A pod's images, and which part of the cluster's nodes has each. */
export interface PodImages {
  readonly ids: readonly number[];
  readonly spread: readonly number[];
}

/** How many nodes have each image. */
export class ImageSpread {
  readonly #nodes = new Map<number, number>();
  #total = 0;

  /** A node's images before and after; absent: there was, or is, no such node. */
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

  /** The part of the nodes that has each of the images; undefined where none has any. */
  of(names: readonly string[]): readonly number[] | undefined {
    if (this.#nodes.size === 0 || this.#total === 0) return undefined;
    const spread = imageIds(names).map((id) => (this.#nodes.get(id) ?? 0) / this.#total);
    return spread.some((part) => part > 0) ? spread : undefined;
  }
}

/** Made once for each call. `spread` comes from ImageSpread. */
export const podImages = (names: readonly string[], spread: readonly number[] | undefined): PodImages | undefined =>
  spread && { ids: imageIds(names), spread };

/** 0…100. */
export function imageLocality(images: NodeImages, { ids, spread }: PodImages): number {
  let sum = 0;
  for (let i = 0; i < ids.length; i++) if (spread[i]! > 0) sum += bytesOf(images, ids[i]!) * spread[i]!;
  const most = BYTES_MAX_PER_IMAGE * ids.length;
  if (sum <= BYTES_MIN) return 0;
  return sum >= most ? 100 : (100 * (sum - BYTES_MIN)) / (most - BYTES_MIN);
}
