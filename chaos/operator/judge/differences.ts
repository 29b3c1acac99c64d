/** Compares the objects after a step with those of a run without faults. Pure. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Masks } from './masks.js';
import { fieldsOf } from './object-fields.js';

/** Objects by their names in all runs. Those with generated names share one. */
export type State = ReadonlyMap<string, readonly KubeObject[]>;

export interface Difference {
  /** Such as `StatefulSet default/shop`. */
  readonly object: string;
  /** Empty if the number of such objects differs. */
  readonly path: string;
  /** Undefined if the field is absent. */
  readonly expected: string | undefined;
  readonly actual: string | undefined;
  /** Instead of the values, if they differ between any two runs: what is wrong with this one. */
  readonly breach?: string;
}

function compareFields(object: string, expected: KubeObject, actual: KubeObject, masks: Masks): Difference[] {
  const [wanted, found] = [fieldsOf(expected), fieldsOf(actual)];
  const differs = (path: string): boolean => {
    if (wanted.get(path) === found.get(path) || masks.hidesPart(object, path)) return false;
    return !(wanted.has(path) && found.has(path) && masks.hidesValue(object, path));
  };
  const shown = (path: string, value: string | undefined): string | undefined =>
    value !== undefined && expected.kind === 'Secret' && path.startsWith('.data.') ? '(hidden)' : value;
  return [...new Set([...wanted.keys(), ...found.keys()])]
    .filter(differs)
    .map((path) => ({ object, path, expected: shown(path, wanted.get(path)), actual: shown(path, found.get(path)) }));
}

/** Pairs each object with the most similar one. */
function compareSiblings(
  object: string,
  expected: readonly KubeObject[],
  actual: readonly KubeObject[],
  masks: Masks,
): Difference[] {
  if (masks.hidesPart(object, '')) return [];
  if (expected.length !== actual.length)
    return [{ object, path: '', expected: `${expected.length}`, actual: `${actual.length}` }];
  const unpaired = new Set(actual);
  return expected.flatMap((wanted) => {
    const candidates = [...unpaired].map((found) => ({
      found,
      differences: compareFields(object, wanted, found, masks),
    }));
    const best = candidates.reduce((a, b) => (b.differences.length < a.differences.length ? b : a));
    unpaired.delete(best.found);
    return best.differences;
  });
}

/** What was asked for comes first, because the rest mostly follows from it. */
function rankOf({ path }: Difference): number {
  if (path.startsWith('.spec') || path.startsWith('.data')) return 0;
  return path === '' ? 1 : path.startsWith('.status') ? 3 : 2;
}

export function findDifferences(expected: State, actual: State, masks: Masks): Difference[] {
  return [...new Set([...expected.keys(), ...actual.keys()])]
    .sort()
    .flatMap((id) => compareSiblings(id, expected.get(id) ?? [], actual.get(id) ?? [], masks))
    .sort((a, b) => rankOf(a) - rankOf(b));
}
