import test from 'ava';
import { RegistrationAdmission } from '../../../../actors/node-links/registration-admission.js';
import { TooManyRequestsError } from '../../../../schemas/errors.js';
import { ManualClock, settle } from '../../../harness/manual-clock.js';

function storm(nodes: readonly string[]) {
  const admission = new RegistrationAdmission(new ManualClock());
  const running: PromiseWithResolvers<void>[] = [];
  const retrySeconds: number[] = [];
  const register = (node: string) => {
    const work = () => running[running.push(Promise.withResolvers()) - 1]!.promise;
    admission.admit(node, work).catch((error: unknown) => {
      if (error instanceof TooManyRequestsError) retrySeconds.push(error.details!.retryAfterSeconds!);
    });
  };
  for (const node of nodes) register(node);
  return { running, retrySeconds, register };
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
