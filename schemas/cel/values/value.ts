import type { ListValue } from './list-value.js';
import type { MapValue } from './map-value.js';

/** A CEL value. An int is a bigint and a double is a number. A uint has its own class to distinguish it from an int. */
export type Value =
  | null
  | boolean
  | bigint
  | number
  | string
  | Uint8Array
  | Uint
  | Duration
  | Timestamp
  | Optional
  | ListValue
  | MapValue
  | TypeValue
  | Extension;

export class Uint {
  constructor(readonly value: bigint) {}
}

export class Duration {
  constructor(readonly nanos: bigint) {}
}

/** An instant with its original zone offset, which only affects formatting. */
export class Timestamp {
  constructor(
    readonly seconds: number,
    readonly nanos: number,
    readonly offsetSeconds = 0,
  ) {}
}

export class Optional {
  constructor(readonly value: Value | undefined) {}
}

export const NONE = new Optional(undefined);

/** The result of `type(x)`, and the value of a type name such as `int` or `string`. */
export class TypeValue {
  constructor(readonly name: string) {}
}

/** A value of a library type: an address, a quantity, a version or an authorizer. */
export abstract class Extension {
  abstract readonly typeName: string;

  /** Most library types have no fields. */
  field(_name: string): Value | undefined {
    return undefined;
  }

  /** `other` has the same type. */
  abstract equals(other: this): boolean;
}
