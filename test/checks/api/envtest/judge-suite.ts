/** Decides whether a suite's run passes the check. */
import type { Spec, SuiteResult } from '../../../harness/programs/ginkgo-report.js';
import type { Suite } from './suites.js';

const MESSAGE_LENGTH_MAX = 600;

const indent = (text: string): string => text.slice(0, MESSAGE_LENGTH_MAX).replace(/^/gm, '    ');

/** Returns the lines to print, and the verdict. With `isFocused`, any number of specs but none may have run. */
export function judgeSuite(
  { specs, hasSucceeded }: SuiteResult,
  { failures, specCount }: Pick<Suite, 'failures' | 'specCount'>,
  isFocused: boolean,
): { readonly lines: readonly string[]; readonly isPassed: boolean } {
  const failed = specs.filter(({ state }) => state === 'failed');
  const isExpected = ({ text }: Spec) => Object.hasOwn(failures, text);
  const ran = specs.filter(({ state }) => state !== 'skipped').length;
  const problems = failed.filter((spec) => !isExpected(spec)).map(({ text, message }) => `${text}\n${indent(message)}`);
  if (isFocused ? ran === 0 : ran < specCount) problems.push(`only ${ran} of ${specCount} specs ran`);
  if (!hasSucceeded && failed.length === 0) problems.push('the suite exited with an error, although no spec failed');
  const expected = failed
    .filter(isExpected)
    .map(({ text }) => `Failed as expected: ${text}\n${indent(failures[text]!)}`);
  return { lines: [...expected, ...problems.map((problem) => `FAILED: ${problem}`)], isPassed: problems.length === 0 };
}
