import test from 'ava';
import { acrossOutage, isOutage } from '../../../client/outage.js';
import { ServerError } from '../../../client/server-error.js';
import { Pending, WaitTimeoutError, waitFor } from '../../../client/wait-for.js';
import { SkippingClock } from '../../harness/stage/skipping-clock.js';

const reset = new Error('read ECONNRESET', { cause: { code: 'ECONNRESET' } });
const status = (code: number): ServerError => new ServerError({ code });

/** A check that returns or throws each result in turn, and then repeats the last. */
function inTurn(...results: unknown[]): () => Promise<unknown> {
  return async () => {
    const result = results.length > 1 ? results.shift() : results[0];
    if (result instanceof Error) throw result;
    return result;
  };
}

const aWait = (deadlineMs = 10_000) => ({ deadlineMs, intervalMs: 1_000, clock: new SkippingClock() });

test('a wait resolves with the first result that is not pending, even a falsy one', async (t) => {
  for (const result of ['ready', false, undefined]) t.is(await waitFor(aWait(), inTurn(new Pending(), result)), result);
});

test('a wait checks once more at its deadline, and then fails with the last reason', async (t) => {
  const timeoutMessage = (reason: string): string => `web is ${reason}`;
  const check = inTurn(new Pending('absent'), new Pending('pulling'), new Pending('starting'), 'too late');
  await t.throwsAsync(waitFor({ ...aWait(2_000), timeoutMessage }, check), {
    instanceOf: WaitTimeoutError,
    message: 'web is starting',
  });
  t.is(await waitFor(aWait(0), inTurn('ready')), 'ready');
});

test('progress is quiet at first, and then shows each new reason and a reminder', async (t) => {
  const wait = aWait(25_000);
  const shown: string[] = [];
  const onProgress = (reason: string, elapsedMs: number): void => void shown.push(`${reason} ${elapsedMs}`);
  const check = (): Pending => new Pending(wait.clock.monotonic() < 4_000 ? 'pulling' : 'starting');
  await t.throwsAsync(waitFor({ ...wait, onProgress }, check));
  t.deepEqual(shown, ['pulling 3000', 'starting 6000', 'starting 21000']);
});

test('an aborted wait rejects with the reason, and checks no more', async (t) => {
  const stop = new AbortController();
  const reason = new Error('interrupted');
  const check = (): Pending => {
    t.false(stop.signal.aborted);
    stop.abort(reason);
    return new Pending();
  };
  await t.throwsAsync(waitFor({ ...aWait(), signal: stop.signal }, check), { is: reason });
});

test('an error ends a wait unless it is tolerated, and then is reported at the deadline', async (t) => {
  await t.throwsAsync(waitFor(aWait(), inTurn(reset, 'ready')), { is: reset });
  await t.throwsAsync(waitFor({ ...aWait(), tolerates: isOutage }, inTurn(reset)), { is: reset });
  await t.throwsAsync(waitFor({ ...aWait(), tolerates: isOutage }, inTurn(reset, new Pending('pod web'))), {
    message: 'timed out waiting for pod web',
  });
});

test('the tolerance applies to each outage separately', async (t) => {
  const wait = { ...aWait(), tolerates: isOutage, toleranceMs: 2_000 };
  t.is(await waitFor(wait, inTurn(reset, reset, new Pending(), reset, reset, 'ready')), 'ready');
  await t.throwsAsync(waitFor(wait, inTurn(reset, reset, reset, 'ready')), { is: reset });
});

test('a request is repeated after a reset connection and after 503', async (t) => {
  t.is(await acrossOutage(inTurn(reset, status(503), 'done'), new SkippingClock()), 'done');
});

test('other errors are not repeated, and an outage that lasts ends with its error', async (t) => {
  for (const [error, retries] of [
    [status(403), 0],
    [new Error('kubeconfig not found'), 0],
    [reset, 30],
  ] as const) {
    const clock = new SkippingClock();
    await t.throwsAsync(acrossOutage(inTurn(error), clock), { is: error });
    t.is(clock.pauses.length, retries);
  }
});
