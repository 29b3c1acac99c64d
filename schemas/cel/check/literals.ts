import { checkFormatCall } from '../library/format-check.js';
import { findPatternError } from '../regex/pattern.js';
import { walkExpression } from '../syntax/children.js';
import type { Call, Expression } from '../syntax/expression.js';
import type { SourceError } from '../syntax/source-errors.js';
import { type CelType, DYN, sameType, typeText, unwrapped } from '../types/type.js';
import { Failure } from '../values/failure.js';
import { parseDuration, parseTimestamp } from '../values/time.js';

type Test = (text: string) => boolean;

function parses(parse: (text: string) => unknown): Test {
  return (text) => {
    try {
      return parse(text) !== undefined;
    } catch (failure) {
      if (failure instanceof Failure) return false;
      throw failure;
    }
  };
}

/** Functions whose first argument is validated at compile time if it is a literal. */
const literalValidators: Readonly<Record<string, Test>> = {
  duration: parses(parseDuration),
  timestamp: parses(parseTimestamp),
  matches: (text) => findPatternError(text) === undefined,
};

/**
 * Finds the errors that type checking misses: malformed literal arguments, and lists and maps of mixed types. `root`
 * must already be type-checked.
 */
export function checkLiterals(root: Expression): SourceError[] {
  const errors: SourceError[] = [];
  walkExpression(root, (node) => {
    if (node.kind === 'call') {
      errors.push(...literalErrors(node));
      if (node.name === 'format') {
        errors.push(...checkFormatCall(node));
        return false; // The arguments of `format` may have mixed types.
      }
    }
    if (node.kind === 'list') {
      errors.push(...mixedTypeErrors(node.items.map((item, i) => ({ item, optional: node.optional.has(i) }))));
    }
    if (node.kind === 'map') {
      errors.push(...mixedTypeErrors(node.entries.map(({ key }) => ({ item: key, optional: false }))));
      errors.push(...mixedTypeErrors(node.entries.map(({ value, optional }) => ({ item: value, optional }))));
    }
    return undefined;
  });
  return errors;
}

function literalErrors({ name, args }: Call): SourceError[] {
  const [first] = args;
  const test = Object.hasOwn(literalValidators, name) ? literalValidators[name] : undefined;
  if (!test || first?.kind !== 'literal') return [];
  const isValid = typeof first.value !== 'string' || test(first.value);
  return isValid ? [] : [{ at: first.at, message: `invalid ${name} argument` }];
}

/** Reports the first item whose type differs from that of the earlier items. */
function mixedTypeErrors(items: readonly { readonly item: Expression; readonly optional: boolean }[]): SourceError[] {
  let wanted: CelType | undefined;
  for (const { item, optional } of items) {
    const type = optional ? (unwrapped(item.type!) ?? DYN) : item.type!;
    wanted ??= type;
    if (!sameType(wanted, type)) {
      return [{ at: item.at, message: `expected type '${typeText(wanted)}' but found '${typeText(type)}'` }];
    }
  }
  return [];
}
