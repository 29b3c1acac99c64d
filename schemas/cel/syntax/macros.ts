import type { Value } from '../values/value.js';
import type { Call, Expression, Fold } from './expression.js';
import type { SourceError } from './source-errors.js';

/** Names that cannot occur in source text: a loop's accumulator, and the list that sortBy sorts. */
const ACCUMULATOR = '@result';
const SORTED = '@sorted';
const UNUSED = '#unused';

type Args = readonly Expression[];

/** Builds nodes that are positioned at the macro call. */
class Builder {
  constructor(readonly at: number) {}

  literal = (value: Value): Expression => ({ kind: 'literal', at: this.at, value });
  name = (name: string): Expression => ({ kind: 'identifier', at: this.at, name });
  accumulator = (): Expression => this.name(ACCUMULATOR);
  list = (...items: Expression[]): Expression => ({ kind: 'list', at: this.at, items, optional: new Set() });
  call = (name: string, ...args: Expression[]): Call => ({ kind: 'call', at: this.at, name, args });
  member = (target: Expression, name: string, ...args: Expression[]): Call => ({ ...this.call(name, ...args), target });

  /** `filter ? step : unchanged`. */
  onlyIf(filter: Expression | undefined, step: Expression): Expression {
    return filter ? this.call('_?_:_', filter, step, this.accumulator()) : step;
  }

  fold(range: Expression, variables: Fold['variables'], parts: Pick<Fold, 'start' | 'condition' | 'step'>): Fold {
    return {
      kind: 'fold',
      at: this.at,
      range,
      variables,
      accumulator: ACCUMULATOR,
      ...parts,
      result: this.accumulator(),
    };
  }

  /** Binds `name` to `value` within `result`, using a loop with no iterations. */
  bind(name: string, value: Expression, result: Expression): Fold {
    const never = this.literal(false);
    const parts = { range: this.list(), variables: [UNUSED] as const, condition: never, step: this.name(name) };
    return { kind: 'fold', at: this.at, accumulator: name, start: value, result, ...parts };
  }
}

type Variables = Fold['variables'];
type Expand = (build: Builder, target: Expression, variables: Variables, rest: Args) => Expression;

const all: Expand = (build, target, variables, [test]) =>
  build.fold(target, variables, {
    start: build.literal(true),
    condition: build.call('@not_strictly_false', build.accumulator()),
    step: build.call('_&&_', build.accumulator(), test!),
  });

const exists: Expand = (build, target, variables, [test]) =>
  build.fold(target, variables, {
    start: build.literal(false),
    condition: build.call('@not_strictly_false', build.call('!_', build.accumulator())),
    step: build.call('_||_', build.accumulator(), test!),
  });

const existsOne: Expand = (build, target, variables, [test]) => ({
  ...build.fold(target, variables, {
    start: build.literal(0n),
    condition: build.literal(true),
    step: build.onlyIf(test, build.call('_+_', build.accumulator(), build.literal(1n))),
  }),
  result: build.call('_==_', build.accumulator(), build.literal(1n)),
});

const map: Expand = (build, target, variables, rest) =>
  build.fold(target, variables, {
    start: build.list(),
    condition: build.literal(true),
    step: build.onlyIf(
      rest.length > 1 ? rest[0] : undefined,
      build.call('_+_', build.accumulator(), build.list(rest.at(-1)!)),
    ),
  });

const filter: Expand = (build, target, variables, [test]) =>
  map(build, target, variables, [test!, build.name(variables[0])]);

const toMap =
  (keyed: boolean): Expand =>
  (build, target, variables, rest) => {
    const added = keyed ? [build.name(variables[0]), rest.at(-1)!] : [rest.at(-1)!];
    return build.fold(target, variables, {
      start: { kind: 'map', at: build.at, entries: [] },
      condition: build.literal(true),
      step: build.onlyIf(
        rest.length > 1 ? rest[0] : undefined,
        build.call('cel.@mapInsert', build.accumulator(), ...added),
      ),
    });
  };

const sortBy: Expand = (build, target, variables, rest) => {
  const keys = map(build, build.name(SORTED), variables, rest);
  return build.bind(SORTED, target, build.member(build.name(SORTED), '@sortByAssociatedKeys', keys));
};

const optional =
  (flat: boolean): Expand =>
  (build, target, [variable], [body]) => {
    const bound = build.bind(variable, build.member(target, 'value'), body!);
    const present = flat ? bound : build.call('optional.of', bound);
    const chosen = build.call('_?_:_', build.member(target, 'hasValue'), present, build.call('optional.none'));
    return { ...chosen, bound: { target, variable, body: body!, flat } };
  };

interface Macro {
  readonly variables: 1 | 2;
  readonly expand: Expand;
  /** The error message for a variable argument that is not an identifier. */
  readonly errorMessage: string;
}

const NAME = 'argument must be a simple name';
const IDENTIFIER = 'argument is not an identifier';
const unary = (expand: Expand, complaint: string): Macro => ({ variables: 1, expand, errorMessage: complaint });
const two = (expand: Expand): Macro => ({ variables: 2, expand, errorMessage: NAME });

/** Keyed by name and argument count. */
const macros = new Map<string, Macro>([
  ['all/2', unary(all, NAME)],
  ['all/3', two(all)],
  ['exists/2', unary(exists, NAME)],
  ['exists/3', two(exists)],
  ['exists_one/2', unary(existsOne, NAME)],
  ['exists_one/3', two(existsOne)],
  ['existsOne/2', unary(existsOne, NAME)],
  ['existsOne/3', two(existsOne)],
  ['map/2', unary(map, IDENTIFIER)],
  ['map/3', unary(map, IDENTIFIER)],
  ['filter/2', unary(filter, IDENTIFIER)],
  ['sortBy/2', unary(sortBy, IDENTIFIER)],
  ['optMap/2', unary(optional(false), 'optMap() variable name must be a simple identifier')],
  ['optFlatMap/2', unary(optional(true), 'optFlatMap() variable name must be a simple identifier')],
  ['transformList/3', two(map)],
  ['transformList/4', two(map)],
  ['transformMap/3', two(toMap(true))],
  ['transformMap/4', two(toMap(true))],
  ['transformMapEntry/3', two(toMap(false))],
  ['transformMapEntry/4', two(toMap(false))],
]);

function checkMacroVariables({ variables, errorMessage }: Macro, args: Args): SourceError | undefined {
  const names = args.slice(0, variables);
  const invalid = names.find((arg) => arg.kind !== 'identifier');
  if (invalid) return { at: invalid.at, message: errorMessage };
  const [first, second] = names as (Expression & { kind: 'identifier' })[];
  if (second && first!.name === second.name)
    return { at: second.at, message: `duplicate variable name: ${first!.name}` };
  const taken = names.find((arg) => arg.kind === 'identifier' && arg.name === '__result__');
  return taken && { at: taken.at, message: 'iteration variable overwrites accumulator variable' };
}

/**
 * Expands the macro `target.name(args)`. Returns an error for invalid arguments, and undefined if it is not a macro.
 */
export function expandMember(
  at: number,
  target: Expression,
  name: string,
  args: Args,
): Expression | SourceError | undefined {
  const macro = macros.get(`${name}/${args.length}`);
  if (!macro) return undefined;
  const complaint = checkMacroVariables(macro, args);
  if (complaint) return complaint;
  const variables = args.slice(0, macro.variables).map((arg) => (arg as { name: string }).name);
  return macro.expand(new Builder(at), target, variables as unknown as Variables, args.slice(macro.variables));
}

/** Expands `cel.bind(name, value, result)`. Results are as for `expandMember`. */
export function expandBind(
  at: number,
  target: Expression,
  name: string,
  args: Args,
): Expression | SourceError | undefined {
  if (target.kind !== 'identifier' || target.name !== 'cel' || name !== 'bind' || args.length !== 3) return undefined;
  const [variable, value, result] = args as [Expression, Expression, Expression];
  if (variable.kind === 'identifier') return new Builder(at).bind(variable.name, value, result);
  return { at: variable.at, message: 'cel.bind() variable names must be simple identifiers' };
}

/** Expands `has(a.b)`, the only global macro. Results are as for `expandMember`. */
export function expandGlobal(at: number, name: string, args: Args): Expression | SourceError | undefined {
  const [arg] = args;
  if (name !== 'has' || args.length !== 1 || !arg) return undefined;
  if (arg.kind !== 'select' || arg.mode) return { at: arg.at, message: 'invalid argument to has() macro' };
  return { ...arg, at, mode: 'has' };
}
