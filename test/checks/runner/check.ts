/** The declaration of a check. Paths are relative to the checkout. */
import type { Program } from '../../../tools/test-runner/test-programs.js';
import type { Need } from './needs.js';

/** One way to run a check. */
export interface Form {
  /** An estimate for two idle cores, without first downloads and builds. The deadline derives from it. */
  readonly minutes: number;
  /** Arguments on the command line replace these. */
  readonly args?: readonly string[];
  /** The caller's environment overrides these. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface Check extends Form {
  readonly name: string;
  /** Markdown for docs/development/checks.md. */
  readonly about: string;
  /** A program's source file, and the arguments that it always gets. */
  readonly run: readonly [string, ...string[]];
  /** Without one of these, the check does not start. */
  readonly needs?: readonly Need[];
  /** Without one of these, a part of the check does not run. */
  readonly partsNeed?: readonly Need[];
  /** Fetched first, and added to the PATH. The test runner fetches its own. */
  readonly programs?: readonly (Program | 'restic')[];
  /** A directory that the user fills. It is the argument, and must exist, unless the form or the user gives another. */
  readonly input?: string;
  /** The files and directories whose change makes `--changed` select the check, besides the check's own. */
  readonly covers: readonly string[];
  /** The shortest form, if it differs from the full one. Its `env` is added to the full form's. */
  readonly short?: Form;
}

export const CLUSTER_PROGRAMS: readonly Program[] = ['kubectl', 'nats-server', 'redis-server'];

export const TEST_RUNNER = 'tools/test-runner/run-tests.ts';

/** Like `npm test -- ARGS`. */
export const tests = (...args: readonly string[]): Check['run'] => [TEST_RUNNER, ...args];
