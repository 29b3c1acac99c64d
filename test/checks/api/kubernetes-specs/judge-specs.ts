/** Decides whether a run of specs passes the check. */
import type { Spec, SuiteResult } from '../../../harness/programs/ginkgo-report.js';

/** Specs that do not pass, for one cause. */
export interface Expectation {
  /** A part of each one's title. */
  readonly titles: readonly string[];
  readonly state: 'failed' | 'skipped';
  /** A part of the spec's message, so that the entry does not hide another failure. */
  readonly message: string;
  readonly cause: string;
  /** The cause depends on the machine or on timing. Any other unexpected pass fails the check. */
  readonly mayPass?: boolean;
}

const MESSAGE_LENGTH_MAX = 600;

const indent = (text: string): string => text.slice(0, MESSAGE_LENGTH_MAX).replace(/^/gm, '    ');

/** Returns the lines to print, and the verdict. Each of the `selected` titles must be in the result. */
export function judgeSpecs(
  selected: readonly string[],
  { specs, hasSucceeded }: SuiteResult,
  expectations: readonly Expectation[],
): { readonly lines: readonly string[]; readonly isPassed: boolean } {
  const notes: string[] = [];
  const problems = selected
    .filter((title) => !specs.some(({ text }) => text === title))
    .map((title) => `Did not run: ${title}`);
  for (const { text, state, message } of specs) {
    const expected = expectations.find(({ titles }) => titles.some((title) => text.includes(title)));
    if (state === expected?.state && message.includes(expected.message))
      notes.push(`As expected, ${state}: ${text}\n${indent(expected.cause)}`);
    else if (state !== 'passed') problems.push(`Unexpectedly ${state}: ${text}\n${indent(message)}`);
    else if (expected) (expected.mayPass ? notes : problems).push(`Unexpectedly passed: ${text}`);
  }
  const count = (state: Spec['state']) => specs.filter((spec) => spec.state === state).length;
  if (!hasSucceeded && count('failed') === 0) problems.push('The suite exited with an error, although no spec failed');
  const summary = `${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped; ${problems.length} unexpected`;
  return {
    lines: [...notes, ...problems.map((problem) => `FAILED: ${problem}`), summary],
    isPassed: problems.length === 0,
  };
}
