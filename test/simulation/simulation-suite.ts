/**
 * Declares the tests of one kind of simulation: determinism, a range of seeds, and the faults that these must cover.
 */
import type { TestFn } from 'ava';
import { deadlineFor } from '../harness/deadlines.js';
import { failureText, type SimulationKind, simulationKinds } from './simulation-kinds.js';

export interface SimulationSuite {
  readonly kind: SimulationKind;
  readonly first: number;
  readonly count: number;
  /** What the seeds must show. Completes the test title "<kind> of seeds <first> to <last> …". */
  readonly promise: string;
  /** The faults that must occur across the seeds, each at least `timesMin` times. */
  readonly expected?: readonly string[];
  readonly timesMin?: number;
}

const SEEDS_PER_TEST = 25;
const LINES = 25;

export function declareSimulationTests(
  test: TestFn,
  { kind, first, count, promise, expected, timesMin = 1 }: SimulationSuite,
): void {
  const totals = new Map<string, number>();
  const live = simulationKinds[kind];
  /** The first two seeds serve both the test of determinism and the range. */
  const reports = new Map<number, Awaited<ReturnType<typeof live>>>();
  Error.stackTraceLimit = 0; // Runs create thousands of errors. For a stack trace, run the failed seed alone.

  test.serial('the same seed repeats a run exactly, and a different seed does not', async (t) => {
    const [one, again, other] = [await live(first), await live(first), await live(first + 1)];
    reports.set(first, one).set(first + 1, other);
    t.is(again.digest, one.digest);
    t.is(again.steps, one.steps);
    t.not(other.digest, one.digest);
  });

  for (let from = first; from < first + count; from += SEEDS_PER_TEST) {
    const last = Math.min(from + SEEDS_PER_TEST, first + count) - 1;
    test.serial(`${kind} of seeds ${from} to ${last} ${promise}`, async (t) => {
      t.timeout(deadlineFor(300_000));
      for (let seed = from; seed <= last; seed++) {
        const report = reports.get(seed) ?? (await live(seed));
        for (const [fault, times] of report.faults) totals.set(fault, (totals.get(fault) ?? 0) + times);
        if (report.failure) return t.fail(failureText(kind, report, LINES));
        t.pass(); // Each assertion restarts the timeout.
      }
    });
  }

  if (!expected) return;
  test.serial('each expected fault was injected often enough in each of its protocol phases', (t) => {
    const texts = [...totals].map(([fault, times]) => `${fault}: ${times}`);
    t.log(texts.sort().join(', '));
    t.deepEqual(
      expected.filter((fault) => (totals.get(fault) ?? 0) < timesMin),
      [],
    );
  });
}
