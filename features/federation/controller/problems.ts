/** The reasons why an object does not run as specified. */
import type { PlacementProblem } from '../../../schemas/federation/placement.js';

const NAMES_MAX = 5;
/** Members' messages are untrusted, and are copied into conditions. */
const QUOTE_LENGTH_MAX = 400;

/** The only reason that alone does not keep an object from being ready. */
export const UNREACHABLE = 'ClustersUnreachable';

export const quote = (text: unknown): string => String(text).slice(0, QUOTE_LENGTH_MAX);

export function listNames(names: readonly string[]): string {
  const rest = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}

/** One problem for all the members, or none. */
export const problemOf = (
  reason: string,
  members: readonly string[],
  describe: (names: string) => string,
): PlacementProblem[] => (members.length > 0 ? [{ reason, message: describe(listNames(members)) }] : []);

/** Like `problemOf`, with the first member's message. */
export const problemWithCause = (
  reason: string,
  causes: readonly (readonly [member: string, message: string])[],
  what: string,
): PlacementProblem[] =>
  problemOf(
    reason,
    causes.map(([member]) => member),
    (names) => `${what} ${names}: ${quote(causes[0]![1])}`,
  );
