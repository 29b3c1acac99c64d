import type { Call, Expression, Fold } from '../syntax/expression.js';
import { Failure } from '../values/failure.js';
import { ItemList, ListValue } from '../values/list-value.js';
import { EntryMap, MapValue } from '../values/map-value.js';
import type { Value } from '../values/value.js';
import type { Frame, Run } from './frame.js';
import { attempt } from './logic.js';

export interface Scope {
  /** Allocates a slot for each variable, in a new nested scope. */
  readonly with: (names: readonly string[]) => { readonly slots: readonly number[]; readonly scope: Scope };
  readonly compile: (node: Expression) => Run;
}

/** Iterates over a range, setting the loop variables for each iteration. Stops when `iterate` returns true. */
type Iteration = (range: Value, frame: Frame, iterate: () => boolean) => void;

function iterationOf([first, second]: readonly number[]): Iteration {
  return (range, frame, iterate) => {
    const { slots } = frame;
    if (range instanceof ListValue) {
      for (let i = 0; i < range.size; i++) {
        const item = range.at(i);
        slots[first!] = second === undefined ? item : BigInt(i);
        if (second !== undefined) slots[second] = item;
        if (iterate()) return;
      }
    } else if (range instanceof MapValue) {
      const keys = range.keys();
      frame.charge(keys.length * 0.1);
      for (const key of keys) {
        slots[first!] = key;
        if (second !== undefined) slots[second] = range.find(key);
        if (iterate()) return;
      }
    } else throw new Failure('no such overload');
  };
}

const callNamed = (node: Expression, name: string): Call | undefined =>
  node.kind === 'call' && node.name === name ? node : undefined;

/**
 * Compiles the comprehension that a macro expands to. Each iteration is charged what cel-go charges for the nodes that
 * are optimized away here.
 */
export function compileFold(node: Fold, outer: Scope): Run {
  const range = outer.compile(node.range);
  const start = outer.compile(node.start);
  const { slots: accumulator, scope: inner } = outer.with([node.accumulator]);
  const { slots, scope } = inner.with(node.variables);
  const result = inner.compile(node.result);
  const forEach = iterationOf(slots);
  if (callNamed(node.condition, '@not_strictly_false')) return compileQuantifier(node, scope, range, forEach);
  const step = compileStep(node.step, accumulator[0]!, scope);
  return (frame) => {
    const over = range(frame);
    frame.slots[accumulator[0]!] = copyIfEmpty(start(frame));
    forEach(over, frame, () => {
      frame.slots[accumulator[0]!] = step(frame);
      frame.charge(0.1); // Even an empty iteration takes time.
      return false;
    });
    return result(frame);
  };
}

/** Copies an empty accumulator: the loop mutates it, and constants are shared by all evaluations. */
function copyIfEmpty(value: Value): Value {
  if (value instanceof ItemList && value.size === 0) return new ItemList([]);
  return value instanceof EntryMap && value.size === 0 ? new EntryMap(new Map()) : value;
}

/** Compiles `all` and `exists`. The first decisive iteration determines the result, even if earlier ones failed. */
function compileQuantifier(node: Fold, scope: Scope, range: Run, forEach: Iteration): Run {
  const decisive = callNamed(node.step, '_||_') !== undefined;
  const test = scope.compile((node.step as Call).args[1]!);
  const iterationCost = decisive ? 4 : 3;
  return (frame) => {
    let failure: Failure | undefined;
    let decided = false;
    forEach(range(frame), frame, () => {
      frame.charge(iterationCost);
      const value = attempt(test, frame);
      if (value instanceof Failure) failure ??= value;
      decided = value === decisive;
      return decided;
    });
    frame.charge(1);
    if (failure && !decided) throw failure;
    return decided === decisive;
  };
}

const APPEND_COST = 12;

/** `accumulator + [item]` appends in place, which is safe because nothing else can see the list yet. */
function compileStep(step: Expression, accumulator: number, scope: Scope): Run {
  const choice = callNamed(step, '_?_:_');
  if (choice) {
    const [condition, yes] = choice.args;
    const [test, then] = [scope.compile(condition!), compileStep(yes!, accumulator, scope)];
    return (frame) => {
      const value = test(frame);
      if (typeof value !== 'boolean') throw new Failure('no such overload');
      return value ? then(frame) : frame.slots[accumulator]!;
    };
  }
  const added = callNamed(step, '_+_')?.args[1];
  if (added?.kind !== 'list') return scope.compile(step);
  const item = scope.compile(added.items[0]!);
  return (frame) => {
    const list = frame.slots[accumulator] as ItemList;
    const value = item(frame);
    frame.charge(APPEND_COST);
    list.items.push(value);
    return list;
  };
}
