/** Words the result of a pass for one file. Pure. */
import type { Failure } from './apply-objects.js';
import type { Outcome } from './manifest-records.js';
import type { PlannedFile } from './plan-files.js';

/** These keep a record small and a message readable. */
const FAILURES_SHOWN = 3;
const WARNINGS_MAX = 50;
const MESSAGE_LENGTH_MAX = 1_000;

const shortened = (text: string): string =>
  text.length > MESSAGE_LENGTH_MAX ? `${text.slice(0, MESSAGE_LENGTH_MAX).toWellFormed()}…` : text;

export const countObjects = (count: number): string => `${count} object${count === 1 ? '' : 's'}`;

export const APPLYING: Outcome = {
  applied: { status: 'Unknown', reason: 'Applying', message: 'the file is being applied' },
  warnings: [],
};

export const removedOutcome = (count: number): Outcome => ({
  applied: {
    status: 'Unknown',
    reason: 'FileRemoved',
    message: `the file was removed or skipped; kept ${countObjects(count)}`,
  },
  warnings: [],
});

export function outcomeOf(file: PlannedFile, failures: readonly Failure[], more: readonly string[]): Outcome {
  const warnings = [...new Set([...more, ...file.warnings])].slice(0, WARNINGS_MAX).map(shortened);
  if (file.error !== undefined) {
    const reason = file.isBusy ? 'Waiting' : 'Invalid';
    return { applied: { status: 'False', reason, message: shortened(file.error) }, warnings };
  }
  if (failures.length === 0) {
    const note = warnings.length > 0 ? `, with ${warnings.length} warning${warnings.length === 1 ? '' : 's'}` : '';
    const message = `applied ${countObjects(file.manifests.length)}${note}`;
    return { applied: { status: 'True', reason: 'Applied', message }, warnings };
  }
  // A lasting failure often causes transient ones, so it comes first.
  const sorted = failures.toSorted((a, b) => Number(a.isTransient) - Number(b.isTransient));
  const shown = sorted.slice(0, FAILURES_SHOWN).map((failure) => shortened(failure.describe()));
  if (sorted.length > shown.length) shown.push(`and ${sorted.length - shown.length} more`);
  const reason = sorted[0]!.isTransient ? 'Waiting' : 'Failed';
  return { applied: { status: 'False', reason, message: shown.join('; ') }, warnings };
}
