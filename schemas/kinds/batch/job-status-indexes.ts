/** Validates the completed and failed indexes in an Indexed Job's status. */
import { invalid } from '../../meta/field-errors.js';
import { countIndexes, sharedIndex } from './index-intervals.js';
import type { JobStatusChange } from './job-status-change.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { STATUS } from '../pod/pod-path.js';

const COMPLETED = STATUS.child('completedIndexes');
const FAILED = STATUS.child('failedIndexes');

function checkCompleted(errors: Errors, { now }: JobStatusChange): void {
  const { completedIndexes: text = '' } = now.status;
  const { completions, completionMode } = now.spec;
  const counted = completions === undefined ? 0 : countIndexes(text ?? '', completions);
  if (typeof counted === 'string') errors.push(invalid(COMPLETED, text, `error parsing completedIndexes: ${counted}`));
  if (text && completionMode !== 'Indexed') {
    errors.push(invalid(COMPLETED, text, 'cannot set non-empty completedIndexes when non-indexed completion mode'));
  }
}

function checkFailed(errors: Errors, { now }: JobStatusChange): void {
  const { failedIndexes: text } = now.status;
  const { completions, backoffLimitPerIndex } = now.spec;
  if (backoffLimitPerIndex === undefined) {
    errors.push(invalid(FAILED, text, 'cannot set non-null failedIndexes when backoffLimitPerIndex is null'));
    return;
  }
  const counted = completions === undefined ? 0 : countIndexes(text ?? '', completions);
  if (typeof counted === 'string') errors.push(invalid(FAILED, text, `error parsing failedIndexes: ${counted}`));
}

export function checkStatusIndexes(errors: Errors, change: JobStatusChange): void {
  const { completedIndexes = '', failedIndexes } = change.now.status;
  if (change.touches('completedIndexes')) checkCompleted(errors, change);
  if (failedIndexes === undefined) return;
  if (failedIndexes !== change.before.status.failedIndexes) checkFailed(errors, change);
  const { completions } = change.now.spec;
  if (completions === undefined || !change.touches('completedIndexes', 'failedIndexes')) return;
  const shared = sharedIndex(completedIndexes, failedIndexes, completions);
  if (shared === undefined) return;
  errors.push(invalid(FAILED, failedIndexes, `failedIndexes and completedIndexes overlap at index: ${shared}`));
}
