import type { Overload } from '../library/overload.js';
import type { Call, Expression } from '../syntax/expression.js';
import type { CelType } from '../types/type.js';
import { Failure } from '../values/failure.js';
import { ListValue } from '../values/list-value.js';
import { noOperator } from '../values/no-operator.js';
import { typeNameOf } from '../values/type-name.js';
import { nullable } from '../types/bindings.js';
import type { Value } from '../values/value.js';
import type { Run } from './frame.js';

/** These functions check their argument types themselves, as cel-go's operators do, so their errors are shorter. */
const untyped = /^(?:[-!_].*|@in|type|dyn)$/;
const shortErrorSuffixes: Readonly<Record<string, string>> = {
  matches: ': matches',
  contains: '',
  startsWith: '',
  endsWith: '',
};

const containsDyn = (type: CelType): boolean => type.kind === 'dyn' || type.of.some(containsDyn);

/** Whether the value matches a parameter type. As in cel-go, only the first item of a list is checked. */
function accepts(type: CelType, value: Value): boolean {
  if (type.kind === 'dyn' || type.kind === 'parameter') return true;
  if (type.kind === 'type') return typeNameOf(value) === 'type';
  if (type.name !== typeNameOf(value)) return false;
  return !(value instanceof ListValue) || value.size === 0 || accepts(type.of[0]!, value.at(0));
}

function choose(name: string, overloads: readonly Overload[], args: readonly Value[]): Overload {
  const fitting = overloads.find(({ parameters }) => parameters.every((type, i) => accepts(type, args[i]!)));
  if (fitting) return fitting;
  if (name === 'size') return noOperator(name, args[0]!);
  const shown = Object.hasOwn(shortErrorSuffixes, name)
    ? shortErrorSuffixes[name]
    : `: ${name}(${args.map(typeNameOf).join(', ')})`;
  throw new Failure(`no such overload${shown}`);
}

/** Compiles a library call. If argument types are dynamic or admit null, the overload is chosen at run time. */
export function compileCall(node: Call, compile: (node: Expression) => Run): Run {
  const args = [...(node.target ? [node.target] : []), ...node.args];
  const overloads = node.overloads!;
  const isCertain =
    !args.some(({ type }) => containsDyn(type!)) && !overloads[0]!.parameters.some(({ kind }) => nullable.has(kind));
  const isStatic = untyped.test(node.name) || (overloads.length === 1 && isCertain);
  if (isStatic) return compileStaticCall(overloads[0]!, args.map(compile));
  const runs = args.map(compile);
  return (frame) => {
    const values = runs.map((run) => run(frame));
    const { cost, run } = choose(node.name, overloads, values);
    frame.charge(cost.actual(values));
    return run(values, frame);
  };
}

function compileStaticCall({ run, cost }: Overload, args: readonly Run[]): Run {
  const { actual } = cost;
  const [first, second] = args;
  if (args.length === 1) {
    return (frame) => {
      const values = [first!(frame)];
      frame.charge(actual(values));
      return run(values, frame);
    };
  }
  if (args.length === 2) {
    return (frame) => {
      const values = [first!(frame), second!(frame)];
      frame.charge(actual(values));
      return run(values, frame);
    };
  }
  return (frame) => {
    const values = args.map((arg) => arg(frame));
    frame.charge(actual(values));
    return run(values, frame);
  };
}
