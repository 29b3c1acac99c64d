/**
 * Decides which images to delete, in what order, and how much space to free, like the kubelet's image garbage
 * collection. Pure.
 */
import { fullName, type PulledImage, repositoryOf } from './pulled-images.js';
import type { Observed } from './thresholds.js';

/** An image in the runtime's store. */
export interface StoredImage {
  readonly id: string;
  /** Tags, and digests as `name@sha256:…`. */
  readonly names: readonly string[];
}

export interface UnusedImage {
  readonly id: string;
  /** Its tags, and its digests in repositories where it has no tag. This agent pulled all of them. */
  readonly names: readonly string[];
}

/** The disk usage at which image garbage collection starts, and the usage at which it stops. */
export interface ImageGcPolicy {
  readonly highPercent: number;
  readonly lowPercent: number;
  /** Absolute limits for large disks: collection starts only below `least` free bytes and stops at `enough`. */
  readonly freeBytes?: { readonly least: number; readonly enough: number };
}

interface Candidate extends UnusedImage {
  readonly usedAtMs: number;
  readonly pulledAtMs: number;
}

/** A freshly pulled image is probably about to be used. */
const AGE_MS_MIN = 120_000;

/** Returns deletable images, least recently used first, then oldest pull first. `inUse` holds image IDs. */
export function unusedImages(
  stored: readonly StoredImage[],
  pulled: ReadonlyMap<string, PulledImage>,
  inUse: ReadonlySet<string>,
  nowMs: number,
): UnusedImage[] {
  const entries = Map.groupBy(pulled, ([, { id }]) => id);
  const candidates = stored
    .filter(({ id }) => !inUse.has(id))
    .map((image) => candidateOf(image, new Map(entries.get(image.id))))
    .filter((candidate) => candidate !== undefined)
    .filter(({ pulledAtMs }) => nowMs - pulledAtMs >= AGE_MS_MIN);
  candidates.sort((a, b) => a.usedAtMs - b.usedAtMs || a.pulledAtMs - b.pulledAtMs);
  return candidates.map(({ id, names }) => ({ id, names }));
}

/** `entries` are those of this image. Returns undefined if it has none, or also a tag that this agent did not pull. */
function candidateOf({ id, names }: StoredImage, entries: ReadonlyMap<string, PulledImage>): Candidate | undefined {
  const full = [...new Set(names.map(fullName))];
  const tags = full.filter((name) => !name.includes('@'));
  if (entries.size === 0 || tags.some((tag) => !entries.has(tag))) return undefined;
  // Pulling a tag also adds its digest, which goes with the tag, and stays behind if the tag moves.
  const [tagged, pulledFrom] = [tags, [...entries.keys()]].map((list) => new Set(list.map(repositoryOf)));
  const digests = full.filter((name) => pulledFrom!.has(repositoryOf(name)) && !tagged!.has(repositoryOf(name)));
  // Its only names are digests that the user has pulled from another repository.
  if (full.length > 0 && tags.length + digests.length === 0) return undefined;
  const images = [...entries.values()];
  return {
    id,
    names: [...tags, ...digests],
    usedAtMs: Math.max(...images.map(({ usedAtMs }) => usedAtMs)),
    pulledAtMs: Math.max(...images.map(({ pulledAtMs }) => pulledAtMs)),
  };
}

/** Returns 0 while there is enough free space. */
export function bytesToFree(disk: Observed, room: ImageGcPolicy): number {
  const { highPercent, lowPercent, freeBytes = { least: Infinity, enough: Infinity } } = room;
  const { capacity, available } = disk;
  if (capacity === 0 || usedPercent(disk) < highPercent || available >= freeBytes.least) return 0;
  const enough = Math.floor((capacity * (100 - lowPercent)) / 100);
  return Math.min(enough, freeBytes.enough) - available;
}

export const usedPercent = ({ capacity, available }: Observed): number =>
  100 - Math.floor((Math.min(available, capacity) * 100) / capacity);
