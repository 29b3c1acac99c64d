/** Recognizes the differences that are only traces of a state that the operator has never seen. Pure. */
import type { Difference, State } from './differences.js';
import { fieldsOf } from './object-fields.js';

const CONDITION = /^\.status\.conditions\[[^\]]*\]/;
/** Kinds that are retained as data or history after they are no longer needed. */
const LEFT_BEHIND_KINDS = ['PersistentVolumeClaim', 'ControllerRevision', 'ReplicaSet'];

/** The expected objects before and after the missed step, and after the one that follows it. */
export interface MissedStep {
  readonly before: State;
  readonly after: State;
  readonly next: State;
}

/**
 * What only the missed state leaves behind need not exist, such as the claim of a further replica. Whether the later
 * states ask for it too is not known, so the report names it. An absent object of another kind is a finding.
 */
export function isSparedObject({ object, path, expected, actual }: Difference, { before, after }: MissedStep): boolean {
  if (path !== '' || Number(actual) > Number(expected)) return false;
  if (!after.get(object)?.some(({ kind }) => LEFT_BEHIND_KINDS.includes(kind))) return false;
  const countIn = (state: State): number => state.get(object)?.length ?? 0;
  return countIn(after) - countIn(before) >= Number(expected) - Number(actual);
}

/** A condition that only the missed state has made true, such as `Suspended`, may be absent instead of false. */
export function isSparedCondition(
  { object, path }: Difference,
  missed: MissedStep,
  expected: State,
  actual: State,
): boolean {
  const condition = CONDITION.exec(path)?.[0];
  if (!condition) return false;
  const isAlways = (state: State, status: string | undefined): boolean =>
    state.get(object)?.every((it) => fieldsOf(it).get(`${condition}.status`) === status) ?? false;
  const isOfMissedStep = isAlways(missed.before, undefined) && isAlways(missed.after, 'True');
  const valuesIn = (state: State): string => JSON.stringify(state.get(object)?.map((it) => fieldsOf(it).get(path)));
  const isUnchangedSince = isAlways(missed.next, 'False') && valuesIn(missed.next) === valuesIn(expected);
  return isOfMissedStep && isUnchangedSince && isAlways(actual, undefined);
}
