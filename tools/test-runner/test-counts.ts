/** Parses the counts of a test run from ava's report. */
import { stripVTControlCharacters } from 'node:util';

export interface TestCounts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

const failures = [
  'tests? failed',
  'hooks? failed',
  'uncaught exceptions?',
  'unhandled rejections?',
  'test files? did not report any tests',
  'tests? remained pending',
];

/**
 * ava prints `12 tests passed`, `1 test failed` and `3 tests skipped`. After a failure it omits the first, so check
 * marks are counted instead. Errors outside of tests count as failures.
 */
export function countsOf(report: string): TestCounts {
  const plain = stripVTControlCharacters(report);
  const sum = (what: string) => {
    const found = [...plain.matchAll(new RegExp(`^\\s*(\\d+) ${what}\\b`, 'gm'))];
    return Number(found.at(-1)?.[1] ?? 0);
  };
  return {
    passed: sum('tests? passed') || (plain.match(/^\s*✔ /gm)?.length ?? 0),
    failed: failures.reduce((all, what) => all + sum(what), 0),
    skipped: sum('tests? skipped'),
  };
}

export const addCounts = (a: TestCounts, b: TestCounts): TestCounts => ({
  passed: a.passed + b.passed,
  failed: a.failed + b.failed,
  skipped: a.skipped + b.skipped,
});

/** Whether a test's process died, or ava itself did before its summary. */
export const hasCrash = (report: string): boolean =>
  !report.includes('─') || /\.test\.m?js exited (?:with|due to) /.test(report);
