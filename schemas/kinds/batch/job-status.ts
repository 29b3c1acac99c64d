/**
 * Validation of a Job's status. External controllers can write it too (`managedBy`), so it must be checked for
 * consistency. Most rules apply only if their fields changed, so that a status that predates a rule can still be
 * updated.
 */
import type { IUncountedTerminatedPods } from '../../api/batch-v1.js';
import type { FieldError } from '../../errors.js';
import { conditionOf } from '../../meta/conditions.js';
import { duplicate, IMMUTABLE, invalid, invalidTogether, required } from '../../meta/field-errors.js';
import type { Input, JobInput } from '../input.js';
import { JobStatusChange } from './job-status-change.js';
import { checkStatusIndexes } from './job-status-indexes.js';
import { checkNotNegative, type Errors } from '../pod/pod-field-rules.js';
import { STATUS } from '../pod/pod-path.js';

const COUNTS = ['active', 'succeeded', 'failed', 'ready', 'terminating'] as const;
const CONDITIONS = STATUS.child('conditions');

function refuse(errors: Errors, isWrong: boolean, reason: string): void {
  if (isWrong) errors.push(invalidTogether(CONDITIONS, reason));
}

function checkUncounted(errors: Errors, { succeeded = [], failed = [] }: Input<IUncountedTerminatedPods>): void {
  const seen = new Set<string>();
  const path = STATUS.child('uncountedTerminatedPods');
  for (const [field, uids] of Object.entries({ succeeded, failed })) {
    (uids as string[]).forEach((uid, i) => {
      const at = path.child(field).index(i);
      if (!uid) errors.push(invalid(at, uid, 'must not be empty'));
      else if (seen.has(uid)) errors.push(duplicate(at, uid));
      seen.add(uid);
    });
  }
}

function checkTerminalConditions(errors: Errors, change: JobStatusChange): void {
  const { now } = change;
  const isComplete = now.is('Complete');
  const both = (type: string) => isComplete && now.is(type) && change.touches('Complete', type);
  refuse(errors, both('Failed'), 'cannot set Complete=True and Failed=true conditions');
  refuse(errors, both('FailureTarget'), 'cannot set Complete=True and FailureTarget=true conditions');
  checkCompletionTime(errors, change);
  const isFailedAlone = now.is('Failed') && !now.is('FailureTarget') && change.touches('Failed', 'failedIndexes');
  refuse(errors, isFailedAlone, 'cannot set Failed=True condition without the FailureTarget=true condition');
  const isCompleteAlone =
    isComplete && !now.is('SuccessCriteriaMet') && change.touches('Complete', 'SuccessCriteriaMet');
  refuse(errors, isCompleteAlone, 'cannot set Complete=True condition without the SuccessCriteriaMet=true condition');
}

function checkCompletionTime(errors: Errors, change: JobStatusChange): void {
  const { now } = change;
  const { startTime, completionTime } = now.status;
  const at = STATUS.child('completionTime');
  if (change.touches('Complete', 'completionTime')) {
    if (completionTime && !now.is('Complete')) {
      errors.push(invalid(at, completionTime, 'cannot set completionTime when there is no Complete=True condition'));
    }
    if (!completionTime && now.is('Complete')) {
      errors.push(required(at, 'completionTime is required for Complete jobs'));
    }
  }
  if (change.touches('startTime', 'completionTime') && Date.parse(completionTime ?? '') < Date.parse(startTime ?? '')) {
    errors.push(invalid(at, completionTime, 'must be equal to or after `startTime`'));
  }
}

/** Rules that apply only to a finished Job. */
function checkFinished(errors: Errors, change: JobStatusChange): void {
  const { active = 0, startTime, uncountedTerminatedPods: uncounted } = change.now.status;
  const { suspend, completions } = change.now.spec;
  if (active > 0 && change.finishesOrTouches('active')) {
    errors.push(invalid(STATUS.child('active'), active, 'active>0 is invalid for finished job'));
  }
  if (!startTime && change.finishesOrTouches('startTime') && !(suspend && completions === 0)) {
    errors.push(required(STATUS.child('startTime'), 'startTime is required for finished job'));
  }
  const left = (uncounted?.failed?.length ?? 0) + (uncounted?.succeeded?.length ?? 0);
  if (left > 0 && change.finishesOrTouches('uncountedTerminatedPods')) {
    errors.push(invalid(STATUS.child('uncountedTerminatedPods'), uncounted, 'must be empty for finished job'));
  }
}

function checkPods(errors: Errors, change: JobStatusChange): void {
  const { now } = change;
  const { terminating, ready, active = 0 } = now.status;
  if (terminating !== undefined && terminating > 0 && now.isFinished && change.finishesOrTouches('terminating')) {
    errors.push(invalid(STATUS.child('terminating'), terminating, 'terminating>0 is invalid for finished job'));
  }
  if (ready !== undefined && ready > active && change.touches('ready', 'active')) {
    errors.push(invalid(STATUS.child('ready'), ready, 'cannot set more ready pods than active'));
  }
}

function checkSuccess(errors: Errors, { now }: JobStatusChange): void {
  const isMet = now.is('SuccessCriteriaMet');
  refuse(errors, isMet && now.is('Failed'), 'cannot set SuccessCriteriaMet=True and Failed=true conditions');
  const isFailing = isMet && now.is('FailureTarget');
  refuse(errors, isFailing, 'cannot set SuccessCriteriaMet=True and FailureTarget=true conditions');
  const isUnmet = now.spec.successPolicy !== undefined && !isMet && now.is('Complete');
  refuse(errors, isUnmet, 'cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True');
}

/** Counters must not decrease, except `succeeded` in an Indexed Job whose completions can shrink. */
function checkCounters(errors: Errors, { now, before }: JobStatusChange): void {
  const { completionMode, completions, parallelism } = now.spec;
  const mayShrink = completionMode === 'Indexed' && completions === parallelism;
  for (const field of mayShrink ? (['failed'] as const) : (['failed', 'succeeded'] as const)) {
    const count = now.status[field] ?? 0;
    if (count >= (before.status[field] ?? 0)) continue;
    errors.push(invalid(STATUS.child(field), count, `cannot decrease the ${field} counter`));
  }
}

function checkTimesUnchanged(errors: Errors, { now, before }: JobStatusChange): void {
  const { startTime, completionTime, conditions } = now.status;
  const { startTime: startedBefore, completionTime: completedBefore } = before.status;
  if (completionTime && completedBefore && completionTime !== completedBefore) {
    errors.push(invalid(STATUS.child('completionTime'), completionTime, IMMUTABLE));
  }
  const isResuming = before.is('Suspended') && conditionOf(conditions, 'Suspended')?.status === 'False';
  if (!startedBefore || startTime === startedBefore || isResuming || now.spec.suspend) return;
  const reason = 'field is immutable for unsuspended job once set';
  errors.push(invalid(STATUS.child('startTime'), startTime ?? null, reason));
}

/** Terminal conditions, counters and timestamps cannot be reverted. */
function checkNotReverted(errors: Errors, change: JobStatusChange): void {
  const { now, before } = change;
  for (const type of ['Failed', 'Complete', 'FailureTarget']) {
    refuse(errors, before.is(type) && !now.is(type), `cannot disable the terminal ${type}=True condition`);
  }
  checkCounters(errors, change);
  checkTimesUnchanged(errors, change);
  const [isMet, wasMet] = [now.is('SuccessCriteriaMet'), before.is('SuccessCriteriaMet')];
  refuse(errors, wasMet && !isMet, 'cannot disable the SuccessCriteriaMet=True condition');
  const isMetAfterCompletion = before.is('Complete') && !wasMet && isMet;
  refuse(
    errors,
    isMetAfterCompletion,
    'cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions',
  );
}

export function validateJobStatusUpdate(next: JobInput, previous: JobInput): FieldError[] {
  const errors: Errors = [];
  const change = new JobStatusChange(next, previous);
  const { status, isFinished } = change.now;
  for (const field of COUNTS) checkNotNegative(errors, STATUS, field, status[field]);
  if (status.uncountedTerminatedPods) checkUncounted(errors, status.uncountedTerminatedPods);
  checkTerminalConditions(errors, change);
  if (isFinished) checkFinished(errors, change);
  checkStatusIndexes(errors, change);
  checkPods(errors, change);
  checkSuccess(errors, change);
  checkNotReverted(errors, change);
  return errors;
}
