/** Names what a fault has left behind. Pure. */
import type { FindingType } from '../../../simulator/extension/findings/finding.js';
import { abbreviate } from '../../../simulator/extension/findings/story.js';
import type { Difference, State } from './differences.js';

export type OperatorFindingType =
  | Extract<FindingType, 'duplicate' | 'orphan' | 'stuck-finalizer' | 'endless-writes' | 'crash' | 'failed-check'>
  | 'different-result';

export interface OperatorFinding {
  readonly type: OperatorFindingType;
  /** Findings with the same type and subject are reported together. */
  readonly subject: string;
  readonly message: string;
  readonly differences: readonly Difference[];
}

const LINES_MAX = 10;
const VALUE_CHARACTERS_MAX = 80;
/** A status can differ in hundreds of fields. */
const DIFFERENCES_MAX = 200;

const valueText = (value: string | undefined): string =>
  value === undefined ? 'absent' : JSON.stringify(abbreviate(value, VALUE_CHARACTERS_MAX));

function describeDifference({ object, path, expected, actual, breach }: Difference): string {
  if (breach) return `${object}: ${path} ${breach}`;
  if (path !== '') return `${object}: ${path} is ${valueText(actual)} instead of ${valueText(expected)}`;
  if (actual === '0') return `${object} is missing`;
  return expected === '0'
    ? `${object} exists, but should not`
    : `${object} exists ${actual} times instead of ${expected}`;
}

export function listDifferences(differences: readonly Difference[]): string {
  const rest = differences.length - LINES_MAX;
  return [...differences.slice(0, LINES_MAX).map(describeDifference), ...(rest > 0 ? [`… and ${rest} more`] : [])].join(
    '\n',
  );
}

export const plainFinding = (type: OperatorFindingType, subject: string, message: string): OperatorFinding => ({
  type,
  subject,
  message,
  differences: [],
});

/** `differences` is not empty. */
export function findingOf(
  differences: readonly Difference[],
  actual: State,
  isAfterDeletion: boolean,
): OperatorFinding {
  const finding = (type: OperatorFindingType, first: Difference, note = ''): OperatorFinding => {
    const ordered = [first, ...differences.filter((it) => it !== first)];
    const message = note + listDifferences(ordered);
    return {
      type,
      subject: `${first.object} ${first.path}`.trim(),
      message,
      differences: ordered.slice(0, DIFFERENCES_MAX),
    };
  };
  const surplus = differences.filter((it) => it.path === '' && Number(it.actual) > Number(it.expected));
  for (const difference of surplus) {
    const held = actual.get(difference.object)!.find(({ metadata }) => metadata.deletionTimestamp)?.metadata.finalizers;
    if (held) return finding('stuck-finalizer', difference, `The deletion waits for ${held.join(', ')}.\n`);
  }
  const duplicate = surplus.find(({ expected }) => expected !== '0');
  if (duplicate) return finding('duplicate', duplicate);
  return isAfterDeletion && surplus[0] ? finding('orphan', surplus[0]) : finding('different-result', differences[0]!);
}

/** Whether a second run has shown the same. */
export function recurs(first: OperatorFinding, second: OperatorFinding): boolean {
  const isShared = (a: Difference): boolean =>
    second.differences.some((b) => a.object === b.object && a.path === b.path);
  return first.type === second.type && (first.differences.length === 0 || first.differences.some(isShared));
}
