/** The result of a node's data path test, and its form as a Node condition and as text. Pure. */

/** True if the last test passed. Unlike NetworkUnavailable, it has no effect on scheduling. */
export const DATA_PATH_CONDITION = 'DataPathReady';

export type DataPathTarget = 'pod' | 'service' | 'dns' | 'api';

export interface DataPathCheck {
  readonly target: DataPathTarget;
  /** `address:port`. */
  readonly address: string;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  /** How the connection failed, or why the check was skipped. */
  readonly detail?: string | undefined;
  /** What blocks the connection, if that is known. */
  readonly cause?: string | undefined;
  readonly fix?: string | undefined;
}

export interface DataPathReport {
  readonly time: string;
  readonly checks: readonly DataPathCheck[];
  /** Why the test did not run. There are then no checks. */
  readonly skipped?: string | undefined;
  /** Set if the node has changed its Service driver because of this test or an earlier one. */
  readonly notice?: string | undefined;
}

export interface DataPathCondition {
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
}

const TARGET_NAMES: Readonly<Record<DataPathTarget, string>> = {
  pod: 'another pod',
  service: 'a Service',
  dns: 'DNS',
  api: 'the API',
};

const UNKNOWN_CAUSE_FIX = 'look for a rule that drops the traffic with `nft list ruleset` and `iptables-save`';

const listOf = (words: readonly string[]): string =>
  words.length > 1 ? `${words.slice(0, -1).join(', ')} and ${words.at(-1)}` : words.join('');

export const namesOf = (checks: readonly DataPathCheck[]): string =>
  listOf(checks.map(({ target }) => TARGET_NAMES[target] ?? target));

export const failuresOf = (checks: readonly DataPathCheck[]): readonly DataPathCheck[] =>
  checks.filter(({ outcome }) => outcome === 'failed');

/** Returns one entry for each obstacle, with all the checks that it blocks. */
export function describeFailures({ checks }: DataPathReport): { readonly text: string; readonly fix: string }[] {
  return [...Map.groupBy(failuresOf(checks), ({ cause, fix }) => `${cause} ${fix}`).values()].map((group) => {
    const { cause, fix = UNKNOWN_CAUSE_FIX } = group[0]!;
    const targets = group.map((check) => `${namesOf([check])} (${check.address}, ${check.detail})`);
    return { text: `a test pod cannot reach ${listOf(targets)}${cause ? `: ${cause}` : ''}`, fix };
  });
}

/** For a report without failures. It names no address, so that equal results have equal texts. */
export function describeSuccess({ checks }: DataPathReport): string {
  const skipped = checks.filter(({ outcome }) => outcome === 'skipped');
  return [
    `a test pod reached ${namesOf(checks.filter(({ outcome }) => outcome === 'passed'))}`,
    ...skipped.map((check) => `${namesOf([check])} was not tested, because ${check.detail}`),
  ].join('; ');
}

export function toDataPathCondition(report: DataPathReport): DataPathCondition {
  if (report.skipped !== undefined) return { status: 'Unknown', reason: 'TestSkipped', message: report.skipped };
  const failures = describeFailures(report).map(({ text, fix }) => `${text}. Fix: ${fix}`);
  if (failures.length > 0) return { status: 'False', reason: 'TestFailed', message: failures.join('; ') };
  return { status: 'True', reason: 'TestPassed', message: describeSuccess(report) };
}

/** The lines that `up`, `init` and `join` print. */
export function dataPathLines(report: DataPathReport): readonly string[] {
  if (report.skipped !== undefined) return [`The data path test was skipped: ${report.skipped}.`];
  const failures = describeFailures(report).flatMap(({ text, fix }) => [
    `The data path test failed: ${text}.`,
    `  Fix: ${fix}`,
  ]);
  return [
    ...(report.notice === undefined ? [] : [`${report.notice}.`]),
    ...(failures.length > 0 ? failures : [`The data path test passed: ${describeSuccess(report)}.`]),
  ];
}
