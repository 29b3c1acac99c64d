import { Uint, type Value } from './value.js';

export abstract class MapValue {
  abstract readonly size: number;

  abstract find(key: Value): Value | undefined;

  abstract keys(): readonly Value[];

  has(key: Value): boolean {
    return this.find(key) !== undefined;
  }
}

/** A CEL map key, normalized for a JavaScript Map: 1, 1u and 1.0 are the same key. */
export type Key = string | boolean | bigint | number;

/** Returns undefined for a value that cannot be a key. */
export function keyOf(value: Value): Key | undefined {
  if (typeof value === 'string' || typeof value === 'bigint' || typeof value === 'boolean') return value;
  if (typeof value === 'number') return Number.isInteger(value) ? BigInt(value) : value;
  return value instanceof Uint ? value.value : undefined;
}

/** A map built by an expression. */
export class EntryMap extends MapValue {
  constructor(readonly entries: Map<Key | undefined, readonly [key: Value, value: Value]>) {
    super();
  }

  get size(): number {
    return this.entries.size;
  }

  find(key: Value): Value | undefined {
    return this.entries.get(keyOf(key))?.[1];
  }

  keys(): Value[] {
    return Array.from(this.entries.values(), ([key]) => key);
  }
}

/** An object built by an expression (`Type{field: value}`). */
export class LiteralObject extends EntryMap {
  constructor(
    readonly typeName: string,
    entries: EntryMap['entries'],
  ) {
    super(entries);
  }
}

type Raw = Readonly<Record<string, unknown>>;

/** An object with additionalProperties. */
export class DataMap extends MapValue {
  constructor(
    private readonly raw: Raw,
    private readonly adapt: (raw: unknown) => Value,
  ) {
    super();
  }

  get size(): number {
    return Object.keys(this.raw).length;
  }

  find(key: Value): Value | undefined {
    return typeof key === 'string' && Object.hasOwn(this.raw, key) ? this.adapt(this.raw[key]) : undefined;
  }

  keys(): string[] {
    return Object.keys(this.raw);
  }
}

/** The fields of an object type. */
export interface Shape {
  /** Keyed by the unescaped property name. */
  readonly adapters: ReadonlyMap<string, (raw: unknown) => Value>;
  /** Converts an escaped name from an expression to the property name. */
  rawName(name: string): string | undefined;
  nameOf(rawName: string): string;
}

/** An object with properties. A field that is null counts as absent. */
export class ObjectValue extends MapValue {
  constructor(
    readonly raw: Raw,
    readonly shape: Shape,
  ) {
    super();
  }

  get size(): number {
    return Object.keys(this.raw).length;
  }

  find(key: Value): Value | undefined {
    const name = typeof key === 'string' ? this.shape.rawName(key) : undefined;
    return name === undefined ? undefined : this.field(name);
  }

  /** Reads a field by its unescaped name. */
  field(rawName: string): Value | undefined {
    if (!Object.hasOwn(this.raw, rawName)) return undefined;
    const value = this.raw[rawName];
    return value === null || value === undefined ? undefined : this.shape.adapters.get(rawName)?.(value);
  }

  keys(): string[] {
    return Object.keys(this.raw)
      .filter((name) => this.shape.adapters.has(name))
      .map((name) => this.shape.nameOf(name));
  }
}
