import type { Call, Expression } from '../syntax/expression.js';
import type { SourceError } from '../syntax/source-errors.js';
import type { Kind } from '../types/type.js';
import { Failure } from '../values/failure.js';
import { badArgument, writeFormat } from './format-clauses.js';

const plainKinds: readonly Kind[] = [
  'list',
  'map',
  'int',
  'uint',
  'double',
  'bool',
  'string',
  'timestamp',
  'bytes',
  'duration',
  'type',
  'null',
];

const acceptedKinds: Readonly<Record<string, readonly Kind[]>> = {
  s: plainKinds,
  d: ['int', 'uint'],
  f: ['double', 'string'],
  e: ['double', 'string'],
  b: ['int', 'uint', 'bool'],
  x: ['int', 'uint', 'string', 'bytes'],
  o: ['int', 'uint'],
};

/**
 * Reports `format` calls that are certain to fail at run time. The format string and argument list must be literals.
 */
export function checkFormatCall({ target, args, at }: Call): SourceError[] {
  const [list] = args;
  if (target?.kind !== 'literal' || typeof target.value !== 'string' || list?.kind !== 'list') return [];
  let used = 0;
  let blamed = at;
  try {
    writeFormat(target.value, list.items.length, (clause, _, argument) => {
      used++;
      const invalid = findUnsupportedArgument(list.items[argument]!, clause.toLowerCase());
      if (!invalid) return '';
      blamed = invalid.at;
      throw new Failure(badArgument(clause, invalid.type!.name));
    });
  } catch (failure) {
    if (failure instanceof Failure) return [{ at: blamed, message: failure.message }];
    throw failure;
  }
  const count = list.items.length;
  if (count <= used) return [];
  return [{ at, message: `too many arguments supplied to string.format (expected ${used}, got ${count})` }];
}

/** Returns the argument, or the element nested in it, that the clause does not accept. */
function findUnsupportedArgument(node: Expression, clause: string): Expression | undefined {
  const { kind } = node.type!;
  if (kind !== 'dyn' && !acceptedKinds[clause]!.includes(kind)) return node;
  if (clause !== 's') return undefined;
  const inner =
    node.kind === 'list'
      ? node.items
      : node.kind === 'map'
        ? node.entries.flatMap(({ key, value }) => [key, value])
        : [];
  for (const part of inner) {
    const invalid = findUnsupportedArgument(part, clause);
    if (invalid) return invalid;
  }
  return undefined;
}
