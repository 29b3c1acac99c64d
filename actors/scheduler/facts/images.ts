/** Which images a pod runs and a node has, as numbers: names are long, and thousands of nodes have the same. Pure. */
import type { Node } from '../../../schemas/meta/object.js';

/** Sorted by id; sizes to seven digits. An id stands for a name; two names share one about once in four billion, which only a score would feel. */
export interface NodeImages {
  readonly ids: Uint32Array;
  readonly bytes: Float32Array;
}

const noImages: NodeImages = { ids: new Uint32Array(0), bytes: new Float32Array(0) };

/** As nodes list it: with `:latest` where neither tag nor digest is said. */
function normalized(name: string): string {
  return name.lastIndexOf(':') <= name.lastIndexOf('/') ? `${name}:latest` : name;
}

/** FNV-1a. */
function imageId(name: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}

/** The ids of a pod's images, which are given as its containers name them. */
export const imageIds = (names: readonly string[]): readonly number[] => names.map((name) => imageId(normalized(name)));

type Listed = NonNullable<NonNullable<Node['status']>['images']>;

/** By the list, which the versions of a node may share. */
const cache = new WeakMap<object, NodeImages>();

export function nodeImages(listed: Listed | undefined): NodeImages {
  if (!listed?.length) return noImages;
  let images = cache.get(listed);
  if (!images) cache.set(listed, (images = packed(listed)));
  return images;
}

function packed(listed: Listed): NodeImages {
  const sizes = new Map<number, number>();
  for (const { names, sizeBytes } of listed) for (const name of names ?? []) sizes.set(imageId(name), sizeBytes ?? 0);
  const ids = Uint32Array.from(sizes.keys()).sort();
  return { ids, bytes: Float32Array.from(ids, (id) => sizes.get(id) ?? 0) };
}

/** 0 where the node doesn't have the image. */
export function bytesOf({ ids, bytes }: NodeImages, id: number): number {
  let [low, high] = [0, ids.length - 1];
  while (low <= high) {
    const middle = (low + high) >> 1;
    const found = ids[middle]!;
    if (found === id) return bytes[middle]!;
    if (found < id) low = middle + 1;
    else high = middle - 1;
  }
  return 0;
}
