/** The hash that names a Deployment's ReplicaSets. */

/*
 * ReplicaSet names and labels depend on this hash function, so changing it would roll every Deployment once. Any new
 * version must keep this one for existing ReplicaSets. Version 1 is 32-bit FNV-1a over the template's JSON in UTF-8,
 * with sorted keys and without undefined values, followed by the collision count's decimal digits.
 */

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;
/** The alphabet of Kubernetes' generated names: no vowels and no easily confused characters. */
const ALPHABET = 'bcdfghjklmnpqrstvwxz2456789';

function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map((item) => canonicalJson(item ?? null)).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const record = value as Record<string, unknown>;
  const keys = Object.keys(record).filter((key) => record[key] !== undefined);
  return `{${keys
    .sort()
    .map((key) => `${JSON.stringify(key)}:${canonicalJson(record[key])}`)
    .join(',')}}`;
}

function fnv1a(text: string): number {
  let hash = FNV_OFFSET;
  for (const byte of Buffer.from(text)) hash = Math.imul(hash ^ byte, FNV_PRIME);
  return hash >>> 0;
}

/** Maps each decimal digit of `hash` to a character that is safe in names. */
function safeText(hash: number): string {
  let text = '';
  for (const digit of String(hash)) text += ALPHABET[digit.charCodeAt(0) % ALPHABET.length];
  return text;
}

/**
 * Returns at most ten letters and digits, independent of the template's key order. A different `collisionCount` gives a
 * different hash.
 */
export function podTemplateHash(template: object, collisionCount?: number): string {
  const suffix = collisionCount === undefined ? '' : String(collisionCount);
  return safeText(fnv1a(canonicalJson(template) + suffix));
}
