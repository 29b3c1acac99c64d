import type { Declared } from '../types/declared.js';
import type { CallSizes, Cost } from '../library/overload.js';
import type { Call, Expression, Fold } from '../syntax/expression.js';
import { type CelType, unwrapped } from '../types/type.js';
import { ListValue } from '../values/list-value.js';
import type { Value } from '../values/value.js';
import { eitherSize, exactly, plus, type Size, times, UNKNOWN_SIZE } from './size.js';

const NEW_LIST = 10;
const NEW_MAP = 30;

/** The sizes of the items of a list, or of the keys and values of a map, that an expression builds. */
interface EntrySizes {
  readonly isList: boolean;
  readonly key: Size;
  readonly value: Size;
}

/** What the estimator knows about a variable or node: its declaration, and sizes derived from the expression. */
interface Known {
  /** Null if the node has a field path that resolves to no declaration; undefined if it has no path. */
  readonly declared?: Declared | null;
  readonly size?: Size;
  readonly entries?: EntrySizes;
}

/**
 * Estimates an expression's worst-case cost from the declared limits (maxItems, maxLength, maxProperties). The result
 * must equal Kubernetes', because it decides which CRDs are accepted. Its quirks are therefore reproduced: a field path
 * has the size declared at that path, which is 0 for numbers.
 */
export function estimateCost(root: Expression, variables: ReadonlyMap<string, Declared>): number {
  const known = new Map(Array.from(variables, ([name, declared]) => [name, { declared }]));
  return new Estimator(known, known.values().next().value ?? {}).cost(root);
}

const scalars = new Set(['bool', 'double', 'duration', 'int', 'timestamp', 'uint']);
const isScalar = (type: CelType): boolean => scalars.has(type.kind) || isScalarOptional(unwrapped(type));
const isExtension = ({ name }: CelType) => /^(kubernetes|net)\./.test(name);
const isScalarOptional = (type: CelType | undefined) => type !== undefined && isScalar(type);

class Estimator {
  private readonly costs = new Map<Expression, number>();
  private readonly known = new Map<Expression, Known>();

  /** `unnamed` is used for identifiers that are type names. */
  constructor(
    private variables: ReadonlyMap<string, Known>,
    private readonly unnamed: Known,
  ) {}

  /** A node that appears twice in the tree is estimated once and charged twice. */
  cost(node: Expression): number {
    const before = this.costs.get(node);
    if (before !== undefined) return before;
    const cost = this.costOf(node);
    this.costs.set(node, cost);
    return cost;
  }

  private costOf(node: Expression): number {
    switch (node.kind) {
      case 'literal':
        return 0;
      case 'identifier':
        this.known.set(node, this.variables.get(node.name) ?? this.unnamed);
        return 1;
      case 'select':
        return this.select(node);
      case 'call':
        return this.call(node);
      case 'list':
        return this.aggregate(node, node.items.length, [], node.items);
      case 'map':
        return this.aggregate(
          node,
          node.entries.length,
          node.entries.map(({ key }) => key),
          node.entries.map(({ value }) => value),
        );
      case 'fold':
        return this.fold(node);
      case 'object':
        return 0;
    }
  }

  /**
   * Finds the declaration of a field or item. Kubernetes skips the first step of a path, so a path that does not start
   * at a variable resolves to the root.
   */
  private below(node: Expression, step: (type: Declared) => Declared | undefined): Declared | null | undefined {
    const declared = this.known.get(node)?.declared;
    return declared === undefined ? this.unnamed.declared : ((declared && step(declared)) ?? null);
  }

  private sum(nodes: readonly Expression[]): number {
    return nodes.reduce((total, node) => plus(total, this.cost(node)), 0);
  }

  private select(node: Expression & { kind: 'select' }): number {
    if (node.typeName !== undefined) {
      this.known.set(node, this.unnamed);
      return 1;
    }
    const operand = this.cost(node.operand);
    if (node.mode === 'has') return operand;
    const { kind } = node.operand.type!;
    if (node.mode === 'optional') return plus(operand, 1);
    this.known.set(node, { declared: this.below(node.operand, (type) => type.fields?.get(node.field)) });
    return plus(operand, kind === 'map' || kind === 'object' || kind === 'parameter' ? 1 : 0);
  }

  private aggregate(
    node: Expression,
    size: number,
    keys: readonly Expression[],
    values: readonly Expression[],
  ): number {
    const cost = this.sum([...keys, ...values]);
    const sizeOf = (parts: readonly Expression[]) =>
      parts.length === 0 ? exactly(0) : parts.map((part) => this.size(part)).reduce(eitherSize);
    const isList = node.kind === 'list';
    const entries = { isList, key: isList ? exactly(1) : sizeOf(keys), value: sizeOf(values) };
    this.known.set(node, { size: exactly(size), entries });
    return plus(cost, isList ? NEW_LIST : NEW_MAP);
  }

  /** Takes the size from the expression if possible, then from the declaration, then from the type. */
  private size(node: Expression): Size {
    const { size, declared } = this.known.get(node) ?? {};
    if (size) return size;
    if (node.kind === 'literal') return exactly(literalSize(node.value));
    if (declared) return { min: 0, max: declared.elementsMax };
    if (isExtension(node.type!)) return exactly(10); // Comparing two extension values costs one unit.
    return isScalar(node.type!) ? exactly(1) : UNKNOWN_SIZE;
  }

  private call(node: Call): number {
    if (node.name === 'dyn') {
      const cost = plus(1, this.cost(node.args[0]!));
      this.known.set(node, { size: this.size(node.args[0]!), entries: this.known.get(node.args[0]!)?.entries });
      return cost;
    }
    const args = [...(node.target ? [node.target] : []), ...node.args];
    const argsCost = this.sum(args);
    if (node.name === '_&&_' || node.name === '_||_') return argsCost;
    if (node.name === '_?_:_') return this.choice(node);
    const sizes = this.callSizes(args);
    const costs = node.overloads!.map(({ cost }) => cost);
    this.known.set(node, this.resultOf(node, args, costs, sizes));
    return plus(argsCost, Math.max(...costs.map(({ estimated }) => estimated(sizes))));
  }

  private choice(node: Call): number {
    const [condition, yes, no] = node.args as [Expression, Expression, Expression];
    const entries = eitherEntries(this.known.get(yes)?.entries, this.known.get(no)?.entries);
    this.known.set(node, { size: eitherSize(this.size(yes), this.size(no)), entries });
    return plus(this.cost(condition), Math.max(this.cost(yes), this.cost(no)));
  }

  private resultOf(node: Call, args: readonly Expression[], costs: readonly Cost[], sizes: CallSizes): Known {
    const [first, second] = args;
    const operand = first && this.known.get(first);
    if (node.name === '_[_]')
      return { declared: this.below(first!, (type) => type.element), size: operand?.entries?.value };
    const given = costs.flatMap(({ resultSize }) => resultSize?.(sizes) ?? []);
    const other = node.name === '_+_' ? this.known.get(second!)?.entries : undefined;
    return {
      size: given.length > 0 ? given.reduce(eitherSize) : undefined,
      entries: eitherEntries(operand?.entries, other),
    };
  }

  private callSizes(args: readonly Expression[]): CallSizes {
    return {
      size: (i) => (args[i] ? this.size(args[i]) : exactly(0)),
      itemSize: (i) => {
        const type = args[i]?.type;
        if (type?.kind !== 'list') return undefined;
        const item = this.known.get(args[i]!)?.declared?.element;
        const { kind } = type.of[0]!;
        return {
          size: item ? { min: 0, max: item.elementsMax } : UNKNOWN_SIZE,
          isText: kind === 'string' || kind === 'bytes',
        };
      },
      literal: (i, otherwise) => {
        const arg = args[i];
        return arg?.kind === 'literal' && typeof arg.value === 'bigint' ? Math.max(0, Number(arg.value)) : otherwise;
      },
    };
  }

  private fold(node: Fold): number {
    const cost = plus(this.cost(node.range), this.cost(node.start));
    const outer = this.variables;
    const start = this.known.get(node.start);
    const carried = new Map(outer).set(node.accumulator, { ...start, size: this.size(node.start) });
    const turn = new Map(carried);
    for (const [i, name] of node.variables.entries()) turn.set(name, this.iterated(node, i));
    this.variables = turn;
    const turnCost = plus(this.cost(node.condition), this.cost(node.step));
    this.variables = carried;
    const resultCost = this.cost(node.result);
    this.variables = outer;
    const count = this.size(node.range);
    this.known.set(node, this.folded(node, count));
    return plus(plus(cost, resultCost), times(count.max, turnCost));
  }

  private folded(node: Fold, count: Size): Known {
    const isBinding = node.range.kind === 'list' && node.range.items.length === 0 && node.accumulator !== '@result';
    if (isBinding) return { size: this.size(node.result), entries: this.known.get(node.result)?.entries };
    if (node.start.kind === 'literal') return { size: this.size(node.start) };
    if (node.start.kind !== 'list' && node.start.kind !== 'map') return {};
    return { size: count, entries: this.known.get(node.step)?.entries };
  }

  private iterated(node: Fold, index: number): Known {
    const entries = this.known.get(node.range)?.entries;
    const isList = entries?.isList ?? node.range.type!.kind === 'list';
    const isValue = node.variables.length === 2 ? index === 1 : isList;
    const declared = this.below(node.range, (type) => (isValue ? type.element : isList ? undefined : type.key));
    return declared ? { declared } : { declared, size: isValue ? entries?.value : entries?.key };
  }
}

function literalSize(value: Value): number {
  if (typeof value === 'string') return Array.from(value).length;
  return value instanceof Uint8Array ? value.length : value instanceof ListValue ? value.size : 1;
}

function eitherEntries(a: EntrySizes | undefined, b: EntrySizes | undefined): EntrySizes | undefined {
  return a && b && { ...a, key: eitherSize(a.key, b.key), value: eitherSize(a.value, b.value) };
}
