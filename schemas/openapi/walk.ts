/**
 * The position and findings of the current normalization. It is synchronous, so one shared state suffices and avoids
 * all allocation.
 */

/** A wrong type or value, with Go's message. Aborts the traversal. */
export class StructureError extends Error {}

/** A map key in the path. It is shown in the paths of unknown fields, but not in those of type errors. */
export class MapKey {
  constructor(readonly key: string) {}
}

const unknownMax = 100; // The same limit as in Kubernetes' decoder.

/** The traversal writes these fields directly, because function calls would dominate its cost. */
export const walk = {
  /** The path to the current value. Only the first `depth` steps are valid. */
  path: [] as (string | number | MapKey)[],
  depth: 0,
  /** The Go name of the struct that contains the current field. */
  struct: '',
  /**
   * The number of keys and strings seen, each of which has two quotes in JSON. NaN once a number may have lost digits.
   */
  quoted: 0,
  /** The paths of unknown fields; undefined if they are only removed. */
  unknown: undefined as string[] | undefined,
  /** The warnings about dropped alpha fields; undefined if there are none. */
  dropped: undefined as string[] | undefined,
};

/** `collect` records the paths of unknown fields, in addition to removing them. */
export function startWalk(collect: boolean): void {
  walk.depth = 0;
  walk.struct = '';
  walk.quoted = 0;
  walk.dropped = undefined;
  walk.unknown = collect ? [] : undefined;
}

/** Records an unknown field of the current struct. The field's name replaces the last step of the path. */
export function recordUnknownField(name: string): void {
  if (!walk.unknown || walk.unknown.length >= unknownMax) return;
  const before = pathText(walk.depth - 1);
  walk.unknown.push(before ? `${before}.${name}` : name);
}

/** Records that the current field is dropped. */
export function recordAlphaField(): void {
  walk.dropped ??= [];
  if (walk.dropped.length < unknownMax)
    walk.dropped.push(`${pathText(walk.depth)}: this alpha field is not stored, so it has no effect`);
}

/** For example `spec.containers[0].foo`. */
function pathText(steps: number): string {
  let text = '';
  for (const step of walk.path.slice(0, steps)) {
    if (typeof step === 'number') text += `[${step}]`;
    else text += `${text ? '.' : ''}${typeof step === 'string' ? step : step.key}`;
  }
  return text;
}

/** Throws Go's error for decoding `value` into `goType`. */
export function wrongType(value: unknown, goType: string): never {
  const { path, depth, struct } = walk;
  const fields = path
    .slice(0, depth)
    .filter((step) => typeof step === 'string')
    .join('.');
  const where = struct || fields ? `struct field ${struct}.${fields}` : 'value';
  throw new StructureError(`json: cannot unmarshal ${describe(value, goType)} into Go ${where} of type ${goType}`);
}

/** Throws an error that Go's decoders report without a path. */
export function wrongValue(message: string): never {
  throw new StructureError(message);
}

function describe(value: unknown, goType: string): string {
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'number' || value instanceof Number)
    return /^(int|float)\d*$/.test(goType) ? `number ${numberText(value)}` : 'number';
  if (Array.isArray(value)) return 'array';
  return typeof value;
}

const numberText = (value: unknown) => (typeof value === 'number' ? String(value) : JSON.stringify(value));
