/**
 * Generates objects from the type table that decode but rarely pass validation. The oracle's recorded answers depend on
 * the output: after a change here or in minimal-objects.ts, record them again with
 * `test/oracle/kubernetes/query-kubernetes.ts`.
 */
import { type FieldShape, type ScalarType, typeNamed } from '../../schemas/openapi/table.js';

type Pick = (below: number) => number;

const META = 'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta';

const TEXTS = [
  '',
  'x',
  'a.b',
  'a/b',
  'A B',
  'In',
  'Exists',
  'True',
  'RollingUpdate',
  'Indexed',
  '*',
  '1-2',
  'cpu',
  '10%',
];
const VALUES: Readonly<Record<ScalarType, readonly unknown[]>> = {
  string: TEXTS,
  boolean: [true, false],
  int32: [0, 1, -1, 7, 2_147_483_647],
  int64: [0, 1, -1, 7, 2 ** 40],
  double: [0, 0.5],
  byte: ['', 'eA=='],
  quantity: ['0', '-1', '1500m', '1Gi', '1e3'],
  intOrString: [0, -1, 2, '10%', 'x'],
  time: ['2026-01-01T00:00:00Z'],
  microTime: ['2026-01-01T00:00:00.000000Z'],
  jsonSchema: [true, { type: 'string' }],
  any: [{}, 1, 'x', [], { a: { b: 1 } }],
};

/** Returns a value that decodes but is rarely valid. `pick` returns an integer below its argument. */
function anyValue(field: FieldShape, pick: Pick, depth: number, hasAlpha: boolean): unknown {
  const one = () => {
    if (field.ref) return anyFields(field.ref, pick, depth + 1, hasAlpha);
    const choices = field.enum ?? VALUES[field.type ?? 'any'];
    return choices[pick(choices.length)];
  };
  if (field.shape === 'list') return Array.from({ length: pick(3) }, one);
  if (!field.shape) return one();
  const entries = Array.from({ length: pick(3) }, () => [TEXTS[pick(TEXTS.length)], one()]);
  return field.shape === 'map' ? Object.fromEntries(entries) : {};
}

/** Generates the type's fields except for metadata. Alpha fields, which decoding drops, need `hasAlpha`. */
export function anyFields(schema: string, pick: Pick, depth = 0, hasAlpha = false): Record<string, unknown> {
  const object: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(typeNamed(schema)?.fields ?? {})) {
    if (field.alpha && !hasAlpha) continue;
    // Deeper levels get fewer fields, so that objects stay finite.
    if (field.ref !== META && pick(depth + 2) === 0 && depth < 9) object[name] = anyValue(field, pick, depth, hasAlpha);
  }
  return object;
}

/** Returns a seeded generator (mulberry32) of integers below its argument. */
export function seededPick(seed: number): Pick {
  let state = seed;
  return (below) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % below;
  };
}
