/**
 * The schema that a strategic merge patch needs: each field's merge strategy, and the key that identifies list items.
 */
import { typeNamed, type FieldShape } from './table.js';

/**
 * - `merge`: objects merge by field, lists by `mergeKey`, and lists of scalars as sets.
 * - `replace`: the patch's value replaces the old one.
 * - `atomic`: the same, for a list or object that never merges.
 * - `retainKeys`: an object that keeps only the fields listed in the patch's `$retainKeys`.
 * - `merge,retainKeys`: a list of such objects.
 */
export type PatchStrategy = 'merge' | 'replace' | 'atomic' | 'retainKeys' | 'merge,retainKeys';

export interface PatchField {
  strategy: PatchStrategy;
  /** Only merging lists of objects have a merge key. */
  mergeKey?: string;
  /** The schema of the object, of a list's items, or of a map (whose `fieldOf` accepts any key). */
  schema?: PatchSchema;
}

export interface PatchSchema {
  /** Returns undefined for an unknown field, and for a key in a map of scalars. */
  fieldOf(name: string): PatchField | undefined;
}

const cache = new Map<string, PatchSchema>();

/**
 * `schema` is a full definition name, such as `io.k8s.api.apps.v1.Deployment`. Returns undefined for an unknown type.
 * Results are cached.
 */
export function patchSchemaOf(schema: string): PatchSchema | undefined {
  const known = cache.get(schema);
  if (known) return known;
  const shape = typeNamed(schema);
  if (!shape?.fields) return undefined;
  const { fields } = shape;
  const made = schemaBy((name) => {
    const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
    return field && patchFieldOf(field);
  });
  cache.set(schema, made);
  return made;
}

function schemaBy(compute: (name: string) => PatchField | undefined): PatchSchema {
  const known = new Map<string, PatchField>();
  return {
    fieldOf(name) {
      const found = known.get(name);
      if (found) return found;
      const field = compute(name);
      if (field && known.size < 200) known.set(name, field); // Bounded, because map keys come from clients.
      return field;
    },
  };
}

function patchFieldOf(field: FieldShape): PatchField {
  const strategy = field.patchStrategy as PatchStrategy | undefined;
  const schema = schemaOfValue(field);
  const merges = field.shape !== 'list' && schema !== undefined;
  return {
    strategy: strategy ?? (merges ? 'merge' : 'replace'),
    ...(field.mergeKey ? { mergeKey: field.mergeKey } : {}),
    ...(schema ? { schema } : {}),
  };
}

/** For a list, the schema of its items. For a map, a schema that is the same for all keys. */
function schemaOfValue(field: FieldShape): PatchSchema | undefined {
  const inner = field.ref ? patchSchemaOf(field.ref) : undefined;
  if (field.shape !== 'map') return inner;
  const value: PatchField | undefined = inner && { strategy: 'merge', schema: inner };
  return { fieldOf: () => value };
}
