import test from 'ava';
import { RegistrationAdmission } from '../../../../actors/node-links/registration-admission.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { TooManyRequestsError } from '../../../../schemas/errors.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

const BUDGET_MS = 10_000;

function storm(nodes: readonly string[]) {
  const clock = new ManualClock();
  const warnings: string[] = [];
  const admission = new RegistrationAdmission(clock, new SystemTurn(), {
    ...silentLogger,
    warn: (_, text) => warnings.push(text),
  });
  const running: PromiseWithResolvers<void>[] = [];
  const retrySeconds: number[] = [];
  const register = (node: string, budgetMs = BUDGET_MS) => {
    const work = () => running[running.push(Promise.withResolvers()) - 1]!.promise;
    admission.admit(node, budgetMs, work).catch((error: unknown) => {
      if (error instanceof TooManyRequestsError) retrySeconds.push(error.details!.retryAfterSeconds!);
    });
  };
  for (const node of nodes) register(node);
  return { clock, warnings, running, retrySeconds, register };
}

const names = (count: number) => Array.from({ length: count }, (_, i) => `node-${i}`);

test('a host works on 64 registrations, queues 192, and spreads the retries of the rest', async (t) => {
  const { running, retrySeconds } = storm(names(2_000));
  await settle();
  t.is(running.length, 64);
  t.is(retrySeconds.length, 2_000 - 256);
  t.is(retrySeconds.filter((seconds) => seconds === 3).length, 200);
  t.is(Math.max(...retrySeconds), 9);
});

test('Retry-After never exceeds the grace period', async (t) => {
  const { retrySeconds } = storm(names(10_000));
  await settle();
  t.is(Math.max(...retrySeconds), 12);
});

test('a registration that succeeds or fails makes room for the next one', async (t) => {
  const { running } = storm(names(100));
  running[0]!.resolve();
  running[1]!.reject(new Error('the store is unavailable'));
  await settle();
  t.is(running.length, 66);
});

test('one node cannot fill the queue', async (t) => {
  const { running, retrySeconds, register } = storm(Array.from({ length: 300 }, () => 'greedy'));
  register('other');
  await settle();
  t.deepEqual([running.length, retrySeconds.length], [5, 296]);
});

test('requests that have waited too long get a 429 and never run, with one warning', async (t) => {
  const { clock, running, retrySeconds, warnings } = storm(names(100));
  await clock.advance(BUDGET_MS / 2);
  for (const work of running) work.resolve();
  await settle();
  t.deepEqual([running.length, retrySeconds.length, warnings.length], [64, 36, 1]);
});

test('an expired request does not run even if its timer is late', async (t) => {
  const { clock, running, retrySeconds, register } = storm(names(64));
  register('hurried', 100);
  clock.monotonic = () => 200;
  running[0]!.resolve();
  await settle();
  t.deepEqual([running.length, retrySeconds.length], [64, 1]);
});

test('work whose budget has expired stops before its costly step', async (t) => {
  const clock = new ManualClock();
  const admitted = new RegistrationAdmission(clock, new SystemTurn()).admit('node', BUDGET_MS, async (inTurn) => {
    t.is(await inTurn(() => 'snapshot'), 'snapshot');
    clock.jump(BUDGET_MS + 1);
    await inTurn(() => t.fail());
  });
  await t.throwsAsync(admitted, { instanceOf: TooManyRequestsError });
});

test('a slow host works on fewer registrations at once, until it is quick again', async (t) => {
  const { clock, running, register } = storm(names(64));
  const finish = async () => {
    for (const work of running.splice(0)) work.resolve();
    await settle();
  };
  await clock.advance(BUDGET_MS);
  await finish();
  for (const node of names(200)) register(node);
  t.is(running.length, 8);
  for (let round = 0; round < 4; round++) await finish();
  t.is(running.length, 64);
});

test('active requests take eight snapshots per turn, so that the event loop keeps running', async (t) => {
  const turns: (() => void)[] = [];
  const admission = new RegistrationAdmission(new ManualClock(), { afterThisTurn: (next) => turns.push(next) });
  let snapshots = 0;
  for (const node of names(20)) void admission.admit(node, BUDGET_MS, (inTurn) => inTurn(() => snapshots++));
  for (const expected of [8, 16, 20]) {
    await settle();
    t.is(snapshots, expected);
    turns.shift()!();
  }
});

test('a slow snapshot is the last one of its turn', async (t) => {
  const clock = new ManualClock();
  const turns: (() => void)[] = [];
  const admission = new RegistrationAdmission(clock, { afterThisTurn: (next) => turns.push(next) });
  let snapshots = 0;
  clock.monotonic = () => snapshots * 1_000;
  for (const node of names(3)) void admission.admit(node, BUDGET_MS, (inTurn) => inTurn(() => snapshots++));
  for (const expected of [1, 2, 3]) {
    await settle();
    t.is(snapshots, expected);
    turns.shift()!();
  }
});
