/** The server-side apply schemas of built-in types, derived from the type table. */
import type { Ownership, ValueSchema } from '../meta/value-schema.js';
import { type FieldShape, type ScalarType, typeNamed } from './table.js';

const types = new Map<string, ValueSchema>();

/** `schema` is a full definition name. Throws if the type is not in the table. Results are cached. */
export function valueSchemaOf(schema: string): ValueSchema {
  let made = types.get(schema);
  if (!made) types.set(schema, (made = new ObjectValues(schema)));
  return made;
}

/** Objects of a named type. */
class ObjectValues implements ValueSchema {
  readonly ownership: Ownership;
  readonly alwaysPresent: readonly string[];
  readonly #fields = new Map<string, ValueSchema>();

  constructor(schema: string) {
    const shape = typeNamed(schema);
    if (!shape) throw new Error(`type ${schema} is not in the OpenAPI type table`);
    this.ownership = shape.mapType ?? 'granular';
    this.alwaysPresent = Object.keys(shape.fields).filter((name) => shape.fields[name]!.unset !== undefined);
    // Fields are created eagerly, but their types lazily, because types can be recursive.
    for (const [name, field] of Object.entries(shape.fields)) this.#fields.set(name, new FieldValues(field));
  }

  fieldOf(name: string): ValueSchema | undefined {
    return this.#fields.get(name);
  }
}

const scalars: Readonly<Partial<Record<ScalarType, ValueSchema['json']>>> = {
  string: 'string',
  byte: 'string',
  boolean: 'boolean',
  int32: 'number',
  int64: 'number',
  double: 'number',
};

/** An atomic value: a scalar in a list or map, or a list in a map. */
const atomic = (json: ValueSchema['json'], items?: ValueSchema): ValueSchema => ({
  ownership: 'atomic',
  fieldOf: () => undefined,
  json,
  ...(items ? { items } : {}),
});

/** One field of a type. */
class FieldValues implements ValueSchema {
  readonly isMap: boolean;
  readonly unset: unknown;
  readonly json: ValueSchema['json'];
  #ownership: Ownership | undefined;
  #inner: ValueSchema | undefined;
  #keys: ValueSchema['keys'];

  constructor(private readonly field: FieldShape) {
    this.isMap = field.shape === 'map' || field.shape === 'mapOfLists';
    this.unset = field.unset;
    this.json = field.shape === 'list' ? 'list' : field.shape || field.ref ? 'map' : scalars[field.type ?? 'any'];
  }

  get ownership(): Ownership {
    return (this.#ownership ??= this.#ownershipOf(this.field));
  }

  fieldOf(name: string): ValueSchema | undefined {
    return this.isMap ? this.#values : this.#values.fieldOf(name);
  }

  get alwaysPresent(): ValueSchema['alwaysPresent'] {
    return this.field.shape ? undefined : this.#values.alwaysPresent;
  }

  get items(): ValueSchema {
    return this.#values;
  }

  get keys(): ValueSchema['keys'] {
    return (this.#keys ??= this.field.listMapKeys?.map((name) => {
      const { default: value } = typeNamed(this.field.ref!)?.fields[name] ?? {};
      return value === undefined ? { name } : { name, default: value };
    }));
  }

  /** The schema of the field's object, or of the values in its list or map. */
  get #values(): ValueSchema {
    return (this.#inner ??= this.#createSchema());
  }

  #createSchema(): ValueSchema {
    const { ref, shape, type = 'any' } = this.field;
    const single = ref ? valueSchemaOf(ref) : atomic(scalars[type]);
    return shape === 'mapOfLists' ? atomic('list', single) : single;
  }

  #ownershipOf({ shape, ref, listType, mapType }: FieldShape): Ownership {
    if (shape === 'list') return listType ?? 'atomic';
    if (shape) return mapType ?? 'granular';
    return ref ? (mapType ?? this.#values.ownership) : 'atomic';
  }
}
