import test from 'ava';
import { ExecSlots } from '../../../../node-agent/probes/exec-slots.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('exec probes queue for a slot, but a hung probe blocks them for at most 15 s', async (t) => {
  const clock = new ManualClock();
  const slots = new ExecSlots(1, clock);
  const begun: string[] = [];
  const probe = (name: string, ends: Promise<void>) =>
    slots.run('default', 'pod', () => {
      begun.push(name);
      return ends;
    });
  const hung = Promise.withResolvers<void>();
  const first = probe('hung', hung.promise);
  const second = probe('second', Promise.resolve());
  await clock.advance(14_000);
  t.deepEqual(begun, ['hung']);
  await clock.advance(1_000);
  await second;
  t.deepEqual(begun, ['hung', 'second']);
  hung.resolve();
  await first;
  const third = Promise.withResolvers<void>();
  const all = [probe('third', third.promise), probe('fourth', Promise.resolve())];
  await clock.advance(1_000);
  t.deepEqual(begun, ['hung', 'second', 'third'], 'the late completion did not free a second slot');
  third.resolve();
  await Promise.all(all);
});

test("a pod's probe does not wait for all probes of another pod", async (t) => {
  const slots = new ExecSlots(1, new ManualClock());
  let order = '';
  await Promise.all(['a', 'a', 'a', 'a', 'b'].map((pod) => slots.run('default', pod, async () => (order += pod))));
  t.is(order, 'aabaa');
});

test("a namespace's probe does not wait for the hung probes of another", async (t) => {
  const slots = new ExecSlots(4, new ManualClock());
  for (let pod = 0; pod < 100; pod++) void slots.run('slow', `pod-${pod}`, () => new Promise(() => {}));
  t.is(await slots.run('shop', 'web', async () => 'ran'), 'ran');
});
