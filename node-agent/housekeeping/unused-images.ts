/** Which images may go, in which order, and how much room they are to make: the kubelet's image garbage collection. Pure. */
import { fullName, type PulledImage } from './pulled-images.js';
import type { Observed } from './thresholds.js';

/** An image in the machine's store. */
export interface StoredImage {
  readonly id: string;
  /** Tags, and digests as `name@sha256:…`. */
  readonly names: readonly string[];
}

export interface UnusedImage {
  readonly id: string;
  /** Full ones, all of them pulled by this agent. */
  readonly names: readonly string[];
}

/** How full the disk of images may become, and how far images are deleted then. */
export interface ImageRoom {
  readonly highPercent: number;
  readonly lowPercent: number;
  /** A larger disk may become fuller: this much free is enough to leave images alone, and that much to stop deleting them. */
  readonly freeBytes?: { readonly least: number; readonly enough: number };
}

interface Candidate extends UnusedImage {
  readonly usedAtMs: number;
  readonly pulledAtMs: number;
}

/** One that was just pulled is about to be used. */
const AGE_MS_MIN = 120_000;

/** The least recently used first, then those that came first. `inUse`: ids. */
export function unusedImages(
  stored: readonly StoredImage[],
  pulled: ReadonlyMap<string, PulledImage>,
  inUse: ReadonlySet<string>,
  nowMs: number,
): UnusedImage[] {
  const candidates = stored
    .filter(({ id }) => !inUse.has(id))
    .map((image) => candidateOf(image, pulled))
    .filter((candidate) => candidate !== undefined)
    .filter(({ pulledAtMs }) => nowMs - pulledAtMs >= AGE_MS_MIN);
  candidates.sort((a, b) => a.usedAtMs - b.usedAtMs || a.pulledAtMs - b.pulledAtMs);
  return candidates.map(({ id, names }) => ({ id, names }));
}

/** Undefined where somebody else has a name for it, too. */
function candidateOf({ id, names }: StoredImage, pulled: ReadonlyMap<string, PulledImage>): Candidate | undefined {
  const full = names.map(fullName);
  const tags = full.filter((name) => !name.includes('@'));
  const own = full.filter((name) => pulled.get(name)?.id === id);
  // A pulled tag brings its digest along.
  if (own.length === 0 || tags.some((tag) => !own.includes(tag))) return undefined;
  const images = own.map((name) => pulled.get(name)!);
  return {
    id,
    names: own,
    usedAtMs: Math.max(...images.map(({ usedAtMs }) => usedAtMs)),
    pulledAtMs: Math.max(...images.map(({ pulledAtMs }) => pulledAtMs)),
  };
}

/** 0 while there is enough room. */
export function bytesToFree(disk: Observed, room: ImageRoom): number {
  const { highPercent, lowPercent, freeBytes = { least: Infinity, enough: Infinity } } = room;
  const { capacity, available } = disk;
  if (capacity === 0 || usedPercent(disk) < highPercent || available >= freeBytes.least) return 0;
  const enough = Math.floor((capacity * (100 - lowPercent)) / 100);
  return Math.min(enough, freeBytes.enough) - available;
}

export const usedPercent = ({ capacity, available }: Observed): number =>
  100 - Math.floor((Math.min(available, capacity) * 100) / capacity);
