/**
 * What server-side apply needs to know about a type: how values merge and how their ownership is tracked. It applies to
 * both built-in types and custom resource schemas.
 */

/**
 * How the ownership of a value is tracked.
 * - `atomic`: one owner for the whole value, as for scalars.
 * - `granular`: an object or map with an owner per field.
 * - `set`: a list with an owner per value.
 * - `map`: a list with an owner per item and per item field.
 * - `deduced`: there is no schema, so at every depth objects are granular and lists are atomic.
 */
export type Ownership = 'atomic' | 'granular' | 'set' | 'map' | 'deduced';

export interface ValueSchema {
  readonly ownership: Ownership;
  /**
   * For granular values: returns a field's schema, or undefined if the type has no such field. A map returns the same
   * schema for every key.
   */
  fieldOf(name: string): ValueSchema | undefined;
  /**
   * For granular values: true if the keys are data, as in labels, so that each has an owner. Otherwise they are fields
   * declared by the type.
   */
  readonly isMap?: boolean;
  /** The value that Go writes if the field is unset. Such a field is added and removed only with its parent. */
  readonly unset?: unknown;
  /** For granular values: the names of the fields that have `unset`. */
  readonly alwaysPresent?: readonly string[];
  /** For atomic values: the required JSON type, if the schema specifies one. */
  readonly json?: 'string' | 'number' | 'boolean' | 'list' | 'map';
  /** The schema of a list's items, if known. */
  readonly items?: ValueSchema;
  /** For `map` lists: the fields that identify an item, with defaults for the optional ones. */
  readonly keys?: readonly { readonly name: string; readonly default?: unknown }[];
}
