import type { Size } from '../cost/size.js';
import {
  BOOL,
  BYTES,
  type CelType,
  composite,
  DOUBLE,
  DURATION,
  DYN,
  extensionType,
  INT,
  NULL,
  parameter,
  STRING,
  TIMESTAMP,
  typeOf,
  UINT,
} from '../types/type.js';
import type { Meter } from '../values/meter.js';
import type { Value } from '../values/value.js';

/** What the cost estimator knows about a call. The receiver, if any, is argument 0. */
export interface CallSizes {
  size(argument: number): Size;
  /** The size of a list's items; undefined if the argument is not a list. */
  itemSize(argument: number): { readonly size: Size; readonly isText: boolean } | undefined;
  /** The value of an int literal, clamped to at least 0; `otherwise` if the argument is not one. */
  literal(argument: number, otherwise: number): number;
}

export interface Cost {
  /** Charged before the function runs, so that no call can overrun the budget. */
  readonly actual: (args: readonly Value[]) => number;
  /** The worst-case cost. */
  readonly estimated: (call: CallSizes) => number;
  readonly resultSize?: (call: CallSizes) => Size;
}

export interface Overload {
  readonly name: string;
  /** Called as `a.f(b)`, where `a` is the first parameter. */
  readonly isMember: boolean;
  readonly parameters: readonly CelType[];
  readonly result: CelType;
  readonly run: (args: readonly Value[], meter: Meter) => Value;
  readonly cost: Cost;
}

/**
 * A signature, its implementation, and its cost (one unit by default). Example signatures: `'size(string): int'`,
 * `'optional.of(T): optional(T)'` and the member function `'list(T) indexOf(T): int'`.
 */
// biome-ignore format: one line for the whole row
export type Definition = readonly [signature: string, run: (args: readonly any[], meter: Meter) => Value, cost?: Cost];

const namedTypes: Readonly<Record<string, CelType>> = {
  bool: BOOL,
  bytes: BYTES,
  double: DOUBLE,
  duration: DURATION,
  dyn: DYN,
  int: INT,
  null: NULL,
  string: STRING,
  timestamp: TIMESTAMP,
  uint: UINT,
  IP: extensionType('net.IP'),
  CIDR: extensionType('net.CIDR'),
};

const ONE: Cost = { actual: () => 1, estimated: () => 1 };

export function overloadOf([signature, run, cost = ONE]: Definition): Overload {
  const [, receiver, name = '', list = '', result = ''] = /^(?:(\S*[^\s,]) )?([^\s(]+)\((.*)\): (.+)$/.exec(signature)!;
  const parameters = [...(receiver ? [receiver] : []), ...splitTypes(list)].map(typeFrom);
  return { name, isMember: receiver !== undefined, parameters, result: typeFrom(result), run, cost };
}

/** Splits at commas outside parentheses. */
function splitTypes(list: string): string[] {
  return list === '' ? [] : list.split(/,\s*(?![^()]*\))/);
}

function typeFrom(text: string): CelType {
  const [, name = text, inner] = /^([\w.]+)\((.*)\)$/.exec(text) ?? [];
  if (inner === undefined)
    return namedTypes[name] ?? (/^[A-Z]$/.test(name) ? parameter(name) : { ...DYN, kind: 'object', name });
  const of = splitTypes(inner).map(typeFrom);
  if (name === 'type') return typeOf(of[0]!);
  return name === 'optional'
    ? composite('opaque', 'optional_type', ...of)
    : composite(name as 'list' | 'map', name, ...of);
}
