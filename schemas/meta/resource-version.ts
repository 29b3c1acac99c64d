/**
 * resourceVersion = store generation × 10^12 + revision. Only this file encodes and decodes it. See
 * docs/concepts/protocol.md, Revisions.
 */
const REVISIONS_PER_GENERATION = 1_000_000_000_000;
const GENERATIONS_MAX = 9_000; // Below this, a resourceVersion is a safe integer (2^53 ≈ 9.007 × 10^15).

export interface ResourceVersion {
  readonly storeGeneration: number;
  readonly revision: number;
}

/** Encodes as a decimal without leading zeros. Generations from 9,000 up use BigInt, because a double would round. */
export function encodeResourceVersion({ storeGeneration, revision }: ResourceVersion): string {
  if (storeGeneration < GENERATIONS_MAX) return String(storeGeneration * REVISIONS_PER_GENERATION + revision);
  return String(BigInt(storeGeneration) * BigInt(REVISIONS_PER_GENERATION) + BigInt(revision));
}

/** Returns undefined for text that Troupe cannot have produced. */
export function decodeResourceVersion(text: string): ResourceVersion | undefined {
  if (!/^(0|[1-9]\d{0,19})$/.test(text)) return undefined;
  const value = BigInt(text);
  return {
    storeGeneration: Number(value / BigInt(REVISIONS_PER_GENERATION)),
    revision: Number(value % BigInt(REVISIONS_PER_GENERATION)),
  };
}
