import { findPatternError } from '../regex/pattern.js';
import type {
  Call,
  Expression,
  Identifier,
  ListLiteral,
  MapLiteral,
  ObjectLiteral,
  Select,
} from '../syntax/expression.js';
import { Failure } from '../values/failure.js';
import { ItemList } from '../values/list-value.js';
import { EntryMap, type Key, keyOf, LiteralObject } from '../values/map-value.js';
import { typeNameOf } from '../values/type-name.js';
import { NONE, Optional, TypeValue, type Value } from '../values/value.js';
import { access, accessOptional, fieldReader, isPresent } from './access.js';
import { compileCall } from './call.js';
import { compileFold, type Scope } from './fold.js';
import { Frame, type Run } from './frame.js';
import { compileChoice, compileLogic } from './logic.js';

const NEW_LIST = 10;
const NEW_MAP = 30;
const NEW_OBJECT = 40;

/** Calls with constant arguments are folded at compile time. A constant conversion that fails is a compile error. */
const conversions = new Set('bool bytes double duration dyn int string timestamp uint'.split(' '));
const constructors = new Set('quantity semver ip cidr url'.split(' '));

export interface Program {
  readonly run: Run;
  readonly slotsCount: number;
}

/** `root` must be type-checked. `variables` occupy the first slots. Throws a Failure if constant folding fails. */
export function compileProgram(root: Expression, variables: readonly string[]): Program {
  const compiler = new Compiler();
  const { scope } = compiler.scope(new Map()).with(variables);
  const run = scope.compile(root);
  return { run, slotsCount: compiler.slotsCount };
}

class Compiler {
  slotsCount = 0;

  scope(names: ReadonlyMap<string, number>): Scope {
    const scope: Scope = {
      compile: (node) => this.compile(node, names, scope),
      with: (added) => {
        const slots = added.map(() => this.slotsCount++);
        return { slots, scope: this.scope(new Map([...names, ...added.map((name, i) => [name, slots[i]!] as const)])) };
      },
    };
    return scope;
  }

  private compile(node: Expression, names: ReadonlyMap<string, number>, scope: Scope): Run {
    switch (node.kind) {
      case 'literal':
        return constant(node.value);
      case 'identifier':
        return compileName(node, names);
      case 'select':
        return compileSelect(node, scope);
      case 'call':
        return compileAnyCall(node, scope);
      case 'list':
        return compileList(node, scope);
      case 'map':
        return compileMap(node, scope);
      case 'fold':
        return compileFold(node, scope);
      case 'object':
        return compileObject(node, scope);
    }
  }
}

const constants = new WeakMap<Run, Value>();

function constant(value: Value): Run {
  const run = () => value;
  constants.set(run, value);
  return run;
}

/** Returns the values if all of them are compile-time constants. */
function constantsOf(runs: readonly Run[]): Value[] | undefined {
  return runs.every((run) => constants.has(run)) ? runs.map((run) => constants.get(run)!) : undefined;
}

function compileName({ name, typeName }: Identifier, names: ReadonlyMap<string, number>): Run {
  if (typeName !== undefined) return constant(new TypeValue(typeName));
  return readSlot(names.get(name.replace(/^\./, ''))!, name);
}

function readSlot(slot: number, name: string): Run {
  return (frame) => {
    frame.cost++;
    const value = frame.slots[slot];
    if (value === undefined) throw new Failure(`no such attribute(s): ${name}`);
    return value;
  };
}

function compileSelect(node: Select, scope: Scope): Run {
  if (node.typeName !== undefined) return constant(new TypeValue(node.typeName));
  const operand = scope.compile(node.operand);
  const { field, mode } = node;
  if (mode === 'has') return (frame) => isPresent(operand(frame), field); // Free, as in Kubernetes.
  const read = mode === 'optional' ? (value: Value) => accessOptional(value, field) : fieldReader(field);
  return (frame) => {
    frame.cost++;
    return read(operand(frame));
  };
}

function compileAnyCall(node: Call, scope: Scope): Run {
  const { name, args, bound } = node;
  if (bound) return compileBound(bound, scope);
  if (name === '_&&_' || name === '_||_') return compileLogic(args.map(scope.compile), name === '_||_');
  if (name === '_?_:_') return compileChoice(scope.compile(args[0]!), scope.compile(args[1]!), scope.compile(args[2]!));
  if (name === '_[_]' || name === '_[?_]') return compileIndex(node, scope);
  if (node.target && (name === 'or' || name === 'orValue')) return compileOr(node, scope);
  if (name === '@in' && args[1]!.kind === 'list') return compileMembership(node, scope);
  let isConstant = !node.target;
  const run = compileCall(node, (arg) => {
    const value = scope.compile(arg);
    isConstant &&= constants.has(value);
    return value;
  });
  if (node.target && args[0]?.kind === 'literal' && (name === 'find' || name === 'findAll'))
    checkPattern(args[0].value);
  return isConstant && (conversions.has(name) || constructors.has(name)) ? foldConstant(run, name) : run;
}

function checkPattern(pattern: Value): void {
  const reason = typeof pattern === 'string' ? findPatternError(pattern) : undefined;
  if (reason) throw new Failure(reason);
}

function foldConstant(run: Run, name: string): Run {
  try {
    return constant(run(new Frame(Number.POSITIVE_INFINITY, [])));
  } catch (failure) {
    if (failure instanceof Failure && constructors.has(name)) return run;
    throw failure;
  }
}

function compileIndex({ name, args }: Call, scope: Scope): Run {
  const [operand, index] = [scope.compile(args[0]!), scope.compile(args[1]!)];
  const read = name === '_[_]' ? access : accessOptional;
  return (frame) => {
    frame.cost++;
    const value = operand(frame);
    return read(value, index(frame));
  };
}

/** The second operand is evaluated only if the first is empty. */
function compileOr({ name, target, args }: Call, scope: Scope): Run {
  const [first, second] = [scope.compile(target!), scope.compile(args[0]!)];
  return (frame) => {
    const value = first(frame);
    if (!(value instanceof Optional)) throw new Failure('no such overload');
    if (value.value === undefined) return second(frame);
    return name === 'or' ? value : value.value;
  };
}

/** `optMap` and `optFlatMap`. */
function compileBound({ target, variable, body, flat }: NonNullable<Call['bound']>, outer: Scope): Run {
  const from = outer.compile(target);
  const { slots, scope } = outer.with([variable]);
  const run = scope.compile(body);
  return (frame) => {
    const optional = from(frame);
    frame.charge(3);
    if (!(optional instanceof Optional)) throw new Failure('no such overload: hasValue');
    if (optional.value === undefined) return NONE;
    frame.slots[slots[0]!] = optional.value;
    return flat ? run(frame) : new Optional(run(frame));
  };
}

/** Compiles `x in ['a', 'b']`, the usual rule for an enum, to a single set lookup. */
function compileMembership(node: Call, scope: Scope): Run {
  const { items } = node.args[1] as ListLiteral;
  if (items.length === 0) return constant(false);
  const texts = items.map((item) =>
    item.kind === 'literal' && typeof item.value === 'string' ? item.value : undefined,
  );
  if (texts.includes(undefined)) return compileCall(node, scope.compile);
  const known = new Set<Value | undefined>(texts);
  const item = scope.compile(node.args[0]!);
  return (frame) => known.has(item(frame));
}

/** Unwraps the value of an optional entry (`[?a]`, `{?k: a}`). Returns undefined if it is empty. */
function unwrapEntry(value: Value, what: string): Value | undefined {
  if (value instanceof Optional) return value.value;
  throw new Failure(`cannot initialize optional ${what} from non-optional value`);
}

function compileList({ items, optional }: ListLiteral, scope: Scope): Run {
  const runs = items.map(scope.compile);
  const known = optional.size === 0 ? constantsOf(runs) : undefined;
  if (known) return constant(new ItemList(known));
  return (frame) => {
    frame.charge(NEW_LIST);
    const values: Value[] = [];
    for (const [i, run] of runs.entries()) {
      const value = optional.has(i) ? unwrapEntry(run(frame), 'list element') : run(frame);
      if (value !== undefined) values.push(value);
    }
    return new ItemList(values);
  };
}

function compileMap({ entries }: MapLiteral, scope: Scope): Run {
  const runs = entries.map(({ key, value, optional }) => {
    return { key: scope.compile(key), value: scope.compile(value), optional };
  });
  const make: Run = (frame) => {
    frame.charge(NEW_MAP);
    const made = new Map<Key | undefined, readonly [Value, Value]>();
    for (const { key: keyRun, value: valueRun, optional } of runs) {
      const key = keyRun(frame);
      const known = keyOf(key);
      const value = optional ? unwrapEntry(valueRun(frame), 'entry') : valueRun(frame);
      if (known === undefined) throw new Failure(`unsupported map key type: ${typeNameOf(key)}`);
      if (value === undefined) made.delete(known);
      else made.set(known, [key, value]);
    }
    return new EntryMap(made);
  };
  const isConstant =
    constantsOf(runs.flatMap(({ key, value }) => [key, value])) && !entries.some(({ optional }) => optional);
  return isConstant ? constant(make(new Frame(Number.POSITIVE_INFINITY, []))) : make;
}

function compileObject({ name, fields }: ObjectLiteral, scope: Scope): Run {
  const runs = fields.map((field) => ({ ...field, run: scope.compile(field.value) }));
  return (frame) => {
    frame.charge(NEW_OBJECT);
    const made = new Map<Key | undefined, readonly [Value, Value]>();
    for (const { name: field, optional, run } of runs) {
      const value = optional ? unwrapEntry(run(frame), 'field') : run(frame);
      if (value !== undefined) made.set(field, [field, value]);
    }
    return new LiteralObject(name.replace(/^\./, ''), made);
  };
}
