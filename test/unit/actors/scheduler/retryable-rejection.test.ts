import test from 'ava';
import { bindUntilKnown } from '../../../../actors/scheduler/bidding/binder.js';
import { Evictions } from '../../../../actors/scheduler/preemption/evictions.js';
import type { AskOptions, ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { RejectedAsks } from '../../../../runtime/host/ask-records.js';
import { TimeoutError, ServiceUnavailableError } from '../../../../schemas/errors.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const binding = { key: 'default/web', uid: 'u', node: 'n1', guards: [] };

/**
 * A host that fails asks with `answers`, in order, and remembers its rejections by ask ID. After that, the binding or
 * eviction succeeds.
 */
function aHost(answers: Error[]) {
  const clock = new ManualClock();
  const refused = new RejectedAsks(clock);
  const ids: string[] = [];
  const answer = async (_key: string, _message: unknown, { askId = '' }: AskOptions) => {
    ids.push(askId);
    const error = refused.getRejection(askId) ?? answers.shift();
    if (!error) return { stored: { resourceVersion: '7' } };
    refused.record(askId, error);
    throw error;
  };
  return { clock, ids, client: { bind: answer, evict: answer } as unknown as ResourceClient };
}

function start(answers: Error[]) {
  const { clock, ids, client } = aHost(answers);
  let count = 0;
  const fate = bindUntilKnown(client, clock, binding, () => `${++count}`, new AbortController().signal);
  return { clock, ids, fate };
}

test('a pod is bound soon after the store recovers, although the host remembers the rejected ask', async (t) => {
  const { clock, fate, ids } = start([new ServiceUnavailableError('the store is away')]);
  await clock.advance(1_000);
  t.is(ids.length, 2);
  t.like(await fate, { kind: 'bound' });
});

test('an ask with an unknown outcome is retried with the same ID', async (t) => {
  const { clock, fate, ids } = start([new TimeoutError('no answer in time')]);
  await clock.advance(1_000);
  t.like(await fate, { kind: 'bound' });
  t.deepEqual(ids, ['1', '1']);
});

test('a victim is evicted soon after the store recovers', async (t) => {
  const { clock, ids, client } = aHost([new ServiceUnavailableError('the store is away')]);
  const told = Promise.withResolvers<void>();
  const self = { client, clock, random: { next: () => ids.length }, events: { record: () => told.resolve() } };
  const bound = { reached: async () => {} };
  const evictions = new Evictions(self as never, bound as never, new AbortController().signal);
  const preemptor = { uid: 'p', request: { profile: 'default-scheduler' } };
  evictions.start(preemptor as never, 'n1', [{ key: 'default/v', uid: 'v', priority: 0 } as never]);
  await clock.advance(1_000);
  t.is(ids.length, 2);
  await told.promise;
});
