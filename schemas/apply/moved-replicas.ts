/**
 * The versions of a custom resource may store the replica count in different fields. A write through `scale` takes that
 * field from its owners in every version. While ownership is computed, the field sets of all versions are translated to
 * the field of the writer's version.
 */
import type { KindDefinition, ScalePaths } from '../kinds/kind.js';
import { difference, type FieldSet, intersection, isEmpty, setOfPath, union } from './field-set.js';
import type { ManagedEntry } from './managed-fields.js';
import { fieldElement } from './path-element.js';

type Entries = readonly ManagedEntry[];
type Moves = readonly (readonly [from: FieldSet, to: FieldSet])[];

/**
 * Temporarily holds an unrelated field that another version has at the writer's replicas path. No real field has this
 * name.
 */
const ASIDE = setOfPath('f:\0');

/** Translates entries to the replicas path of `definition`. Returns the same list if all versions use the same path. */
export const toWriterReplicasPath = (entries: Entries, definition: KindDefinition): Entries =>
  moved(entries, definition, (here, there) => [
    [there, here],
    [here, ASIDE],
  ]);

/** The inverse of `toWriterReplicasPath`. */
export const fromWriterReplicasPath = (entries: Entries, definition: KindDefinition): Entries =>
  moved(entries, definition, (here, there) => [
    [here, there],
    [ASIDE, here],
  ]);

function moved(
  entries: Entries,
  { subresources }: KindDefinition,
  movesOf: (here: FieldSet, there: FieldSet) => Moves,
): Entries {
  const { specReplicasPath = '', elsewhere }: Partial<ScalePaths> =
    subresources.find(({ name }) => name === 'scale')?.paths ?? {};
  if (!elsewhere) return entries;
  return entries.map((entry) => {
    const path = Object.hasOwn(elsewhere, entry.apiVersion) ? elsewhere[entry.apiVersion] : undefined;
    if (path === undefined) return entry;
    const moves = movesOf(setOf(specReplicasPath), setOf(path)).filter(([from]) => has(entry.fields, from));
    const rest = moves.reduce((fields, [from]) => difference(fields, from), entry.fields);
    return { ...entry, fields: moves.reduce((fields, [, to]) => union(fields, to), rest) };
  });
}

const has = (fields: FieldSet, subset: FieldSet): boolean => !isEmpty(intersection(fields, subset));
const setOf = (path: string): FieldSet => setOfPath(...path.replace(/^\./, '').split('.').map(fieldElement));
