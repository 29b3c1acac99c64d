/**
 * Represents image names as 32-bit hashes to save memory: names are long, and thousands of nodes list the same ones.
 */
import type { Node } from '../../../schemas/meta/object.js';
import { hashOf } from '../../../runtime/snapshots/slots.js';

/**
 * A node's images, sorted by ID. Sizes have about seven significant digits. Two names share an ID with a probability of
 * about one in four billion, and a collision affects only a score.
 */
export interface NodeImages {
  readonly ids: Uint32Array;
  readonly bytes: Float32Array;
}

const noImages: NodeImages = { ids: new Uint32Array(0), bytes: new Float32Array(0) };

/** Appends `:latest` to a name without a tag or digest, to match how nodes list images. */
function normalizeImageName(name: string): string {
  return name.lastIndexOf(':') <= name.lastIndexOf('/') ? `${name}:latest` : name;
}

const imageId = (name: string): number => hashOf(name) >>> 0;

/** Returns the IDs of images named as in a container spec. */
export const imageIds = (names: readonly string[]): readonly number[] =>
  names.map((name) => imageId(normalizeImageName(name)));

type Listed = NonNullable<NonNullable<Node['status']>['images']>;

/** Keyed by the image list, which successive versions of a Node may share. */
const cache = new WeakMap<object, NodeImages>();

export function nodeImages(listed: Listed | undefined): NodeImages {
  if (!listed?.length) return noImages;
  let images = cache.get(listed);
  if (!images) cache.set(listed, (images = packImages(listed)));
  return images;
}

function packImages(listed: Listed): NodeImages {
  const sizes = new Map<number, number>();
  for (const { names, sizeBytes } of listed) for (const name of names ?? []) sizes.set(imageId(name), sizeBytes ?? 0);
  const ids = Uint32Array.from(sizes.keys()).sort();
  return { ids, bytes: Float32Array.from(ids, (id) => sizes.get(id) ?? 0) };
}

/** Returns the image's size, or 0 if the node does not have it. */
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
