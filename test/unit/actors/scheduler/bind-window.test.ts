import test from 'ava';
import { BindWindow } from '../../../../actors/scheduler/bidding/bind-window.js';
import { bindUntilKnown } from '../../../../actors/scheduler/bidding/binder.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

test("binds in flight are bounded, one namespace leaves room for another, and a stopped bidder's are not sent", async (t) => {
  const [window, clock, stopped] = [new BindWindow(), new ManualClock(), new AbortController()];
  const reply = Promise.withResolvers();
  const sent = { 'a/pod': 0, 'b/pod': 0 };
  const client = { bind: (key: keyof typeof sent) => ++sent[key] && reply.promise } as never;
  const bindMany = (key: string, signal: AbortSignal) =>
    Array.from({ length: 1_000 }, () =>
      bindUntilKnown(client, clock, { key, uid: 'uid', node: 'node', guards: [] }, () => 'id', signal, window),
    );
  const all = Promise.allSettled([
    ...bindMany('a/pod', stopped.signal),
    ...bindMany('b/pod', new AbortController().signal),
  ]);
  await settle();
  t.deepEqual(sent, { 'a/pod': 256, 'b/pod': 128 });
  stopped.abort();
  reply.resolve({ stored: { resourceVersion: '1' } });
  await all;
  t.deepEqual(sent, { 'a/pod': 256, 'b/pod': 1_000 });
});

test('a single bind gets the next free place, before the backlogs of other namespaces', async (t) => {
  const window = new BindWindow();
  const replies: (() => void)[] = [];
  for (let i = 0; i < 2_000; i++) void window.run(`${i % 10}`, () => new Promise<void>((reply) => replies.push(reply)));
  let isSent = false;
  void window.run('kube-system', async () => (isSent = true));
  replies[0]!();
  await settle();
  t.true(isSent);
});
