import type { Overload } from '../library/overload.js';
import type { CelType } from '../types/type.js';
import type { Value } from '../values/value.js';

interface Node {
  /** The source offset at which errors are reported. */
  readonly at: number;
  /** Set by the checker. */
  type?: CelType;
}

export interface Literal extends Node {
  readonly kind: 'literal';
  readonly value: Value;
}

export interface Identifier extends Node {
  readonly kind: 'identifier';
  readonly name: string;
  /** Set by the checker if the identifier names a type. */
  typeName?: string;
}

export interface Select extends Node {
  readonly kind: 'select';
  readonly operand: Expression;
  readonly field: string;
  /** `has(a.b)`, `a.?b`. */
  readonly mode?: 'has' | 'optional';
  /** Set by the checker if the whole selection names a type, such as `google.protobuf.Duration`. */
  typeName?: string;
}

/** A call of a function, or of an operator by its CEL name (`_+_`). `&&` and `||` take any number of arguments. */
export interface Call extends Node {
  readonly kind: 'call';
  /** The checker merges a namespace into the name: `optional` and `of` become `optional.of`. */
  name: string;
  target?: Expression;
  readonly args: readonly Expression[];
  /** The overloads that match the argument types. Set by the checker. */
  overloads?: readonly Overload[];
  /** The expansion of `optMap` repeats its target. This form lets the compiler evaluate it only once. */
  readonly bound?: {
    readonly target: Expression;
    readonly variable: string;
    readonly body: Expression;
    readonly flat: boolean;
  };
}

export interface ListLiteral extends Node {
  readonly kind: 'list';
  readonly items: readonly Expression[];
  /** The indexes of optional items, as in `[?a, b]`. */
  readonly optional: ReadonlySet<number>;
}

export interface MapEntry {
  readonly key: Expression;
  readonly value: Expression;
  readonly optional: boolean;
}

export interface MapLiteral extends Node {
  readonly kind: 'map';
  readonly entries: readonly MapEntry[];
}

/** `Type{field: value}`. */
export interface ObjectLiteral extends Node {
  readonly kind: 'object';
  readonly name: string;
  readonly fields: readonly ObjectField[];
}

export interface ObjectField {
  readonly name: string;
  readonly value: Expression;
  /** `?name: value` */
  readonly optional: boolean;
}

/** A comprehension: the loop with one accumulator that every list and map macro expands to. */
export interface Fold extends Node {
  readonly kind: 'fold';
  readonly range: Expression;
  /** One variable is the item or key. Two variables are the index and item, or the key and value. */
  readonly variables: readonly [string] | readonly [string, string];
  readonly accumulator: string;
  readonly start: Expression;
  /** The loop continues while this is true. */
  readonly condition: Expression;
  readonly step: Expression;
  readonly result: Expression;
}

export type Expression = Literal | Identifier | Select | Call | ListLiteral | MapLiteral | ObjectLiteral | Fold;
