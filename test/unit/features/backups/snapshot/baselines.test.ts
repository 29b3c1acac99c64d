import test from 'ava';
import { Baselines, EVIDENCE_BYTES_MAX } from '../../../../../features/backups/snapshot/baselines.js';
import type { Clock } from '../../../../../runtime/process/clock.js';

const DAY_MS = 24 * 3_600_000;
const source = { path: '/', method: 'Pause', access: { target: '/target', repository: 'one' } };

function setUp() {
  const time = { dayMs: 0, monotonicMs: 0, sweep: (): void => {} };
  const after = (_: number, sweep: () => void) => void (time.sweep = sweep);
  const clock = { now: () => time.dayMs, monotonic: () => time.monotonicMs, after };
  const baselines = new Baselines(clock as unknown as Clock);
  /** Returns whether the backup had a baseline. */
  const backUp = (changes: object = {}, readsAll = false, evidence = Buffer.alloc(1)): boolean => {
    const { previous, keep } = baselines.take({ ...source, ...changes }, readsAll);
    keep({ snapshot: 'id', evidence }, previous === undefined);
    return previous !== undefined;
  };
  return { time, baselines, backUp };
}

test('daily backups read everything once a week', (t) => {
  const { time, backUp } = setUp();
  const days = Array.from({ length: 15 }, (_, day) => day).filter((day) => {
    time.dayMs = time.monotonicMs = day * DAY_MS;
    return !backUp();
  });
  t.deepEqual(days, [0, 7, 14]);
});

test('a backup reads everything on request, after a failed one, and after the clock was set back', (t) => {
  const { time, baselines, backUp } = setUp();
  t.deepEqual([backUp(), backUp(), backUp({}, true)], [false, true, false]);
  baselines.take(source, false);
  t.deepEqual([backUp(), backUp()], [false, true]);
  time.dayMs -= 3_000;
  t.deepEqual([backUp(), backUp()], [false, true]);
});

test('a baseline is of no use for another method, target or repository', (t) => {
  const { access } = source;
  const others = [
    { method: 'Live' },
    { access: { ...access, target: '/b' } },
    { access: { ...access, repository: 'b' } },
  ];
  for (const other of others) {
    const { backUp } = setUp();
    backUp();
    t.false(backUp(other));
  }
});

test('a baseline is dropped with its directory, and none is kept beyond the limit', (t) => {
  const { time, backUp } = setUp();
  const gone = { path: '/no/such/volume' };
  backUp(gone);
  backUp();
  time.sweep();
  t.deepEqual([backUp(gone), backUp({}, false, Buffer.alloc(EVIDENCE_BYTES_MAX)), backUp()], [false, true, false]);
});
