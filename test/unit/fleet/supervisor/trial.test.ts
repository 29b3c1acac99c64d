/** Trials of small shell scripts that stand in for a new version. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { runTrial } from '../../../../fleet/supervisor/trial.js';
import { type Clock, SystemClock } from '../../../../runtime/process/clock.js';
import type { Progress } from '../../../../server/process/progress.js';

const READY = `echo '{"event":"ready"}' >&3`;
const TIMEOUT_MS = 600_000;

/** Short waits are real. Of the long ones, only `elapsingMs` ever ends, once the script has printed a line. */
function trialOf(t: ExecutionContext, script: string, elapsingMs?: number, signal = new AbortController().signal) {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-trial-'));
  const keepAlive = setInterval(() => {}, 1_000);
  t.teardown(() => clearInterval(keepAlive));
  t.teardown(() => rmSync(data, { recursive: true }));
  const [real, printed] = [new SystemClock(), Promise.withResolvers<void>()];
  const after: Clock['after'] = (ms, fn) => {
    if (ms === elapsingMs) void printed.promise.then(() => real.after(0, fn));
    return real.after(ms < 1_000 ? ms : 2 ** 40, fn);
  };
  const clock = { now: () => 0, monotonic: () => 0, after };
  const progress = { print: (line: string) => line.endsWith('starting') || printed.resolve() } as unknown as Progress;
  return runTrial({ data, command: ['/bin/sh', '-c', script], timeoutMs: TIMEOUT_MS }, { clock, progress }, signal);
}

test('a version passes if it registers and keeps running for 30 s', async (t) => {
  const script = `test "$TROUPE_UPGRADE_TRIAL" && ${READY} && echo up && exec sleep 600`;
  t.deepEqual(await trialOf(t, script, 30_000), { kind: 'passed' });
});

test('a version that exits after registering has crashed, and its last error is the reason', async (t) => {
  const outcome = await trialOf(t, `${READY}; echo 'node: TypeError: x is undefined'; echo 'node exited'; exit 1`);
  t.deepEqual(outcome, { kind: 'crashed', reason: 'it exited (code 1): node: TypeError: x is undefined' });
});

test('a version that does not register is stopped at the timeout', async (t) => {
  const outcome = await trialOf(t, 'echo waiting; exec sleep 600', TIMEOUT_MS);
  t.deepEqual(outcome, { kind: 'timedOut', reason: 'it did not register within 600 s: waiting' });
});

test('a trial that the supervisor cancels has no outcome', async (t) => {
  const stop = new AbortController();
  const trial = trialOf(t, 'exec sleep 600', undefined, stop.signal);
  stop.abort(new Error('stopping'));
  await t.throwsAsync(trial, { message: 'stopping' });
});
