import test from 'ava';
import { DesiredState } from '../../../../node-agent/node/desired-state.js';
import type { Pod } from '../../../../schemas/meta/object.js';

const pod = (uid: string, resourceVersion = '1') => ({ metadata: { uid, name: uid, resourceVersion } }) as Pod;
const removed = (uid: string) => ({ namespace: 'default', name: uid, uid });

test('a stale message is ignored, comparing store generation first and then revision', (t) => {
  const state = new DesiredState();
  state.replace({ storeGeneration: 1, revision: 10, pods: [pod('a')] });
  t.is(state.replace({ storeGeneration: 1, revision: 9, pods: [] }).kind, 'ignored');
  t.is(state.replace({ storeGeneration: 0, revision: 99, pods: [] }).kind, 'ignored');
  t.true(state.has('a'));
  t.is(state.replace({ storeGeneration: 2, revision: 5, pods: [] }).kind, 'obey');
});

test('a change that does not follow the last message is a gap, and changes nothing', (t) => {
  const state = new DesiredState();
  state.replace({ storeGeneration: 0, revision: 10, pods: [pod('a')] });
  t.is(state.change({ storeGeneration: 0, after: 11, revision: 12, pods: [], removed: [removed('a')] }).kind, 'gap');
  t.true(state.has('a'));
  const verdict = state.change({
    storeGeneration: 0,
    after: 10,
    revision: 12,
    pods: [pod('b', '12')],
    removed: [removed('a')],
  });
  t.deepEqual(verdict.kind === 'obey' && verdict.removed, ['a']);
  t.deepEqual([...state.pods.keys()], ['b']);
});

test('a pod bound after the message was made is not stopped by it', (t) => {
  const state = new DesiredState();
  state.replace({ storeGeneration: 0, revision: 10, pods: [pod('old', '5'), pod('new', '30')] });
  const verdict = state.replace({ storeGeneration: 0, revision: 20, pods: [] });
  t.deepEqual(verdict.kind === 'obey' && verdict.removed, ['old']);
  t.true(state.has('new'));
});

test('messages from a superseded owner of the node link are ignored', (t) => {
  const state = new DesiredState();
  state.replace({ storeGeneration: 0, revision: 10, pods: [pod('a')], token: '0.5.x' });
  t.is(state.replace({ storeGeneration: 0, revision: 20, pods: [], token: '0.4.y' }).kind, 'ignored');
  t.is(state.replace({ storeGeneration: 0, revision: 20, pods: [], token: '0.6.z' }).kind, 'obey');
});

test('a terminating pod keeps only the rest of its grace period after a restart', (t) => {
  const askedMs = Date.parse('2026-12-22T10:00:00Z');
  const deletionTimestamp = '2026-12-22T10:01:00Z';
  const ending = { ...pod('a').metadata, deletionTimestamp, deletionGracePeriodSeconds: 60 };
  const secondsAfter = (passedMs: number) => {
    const state = new DesiredState();
    const saved = { storeGeneration: 0, revision: 10, pods: [{ ...pod('a'), metadata: ending }, pod('b')] };
    state.restore(saved, askedMs + passedMs);
    t.deepEqual(state.pods.get('b'), pod('b'));
    return state.pods.get('a')!.metadata.deletionGracePeriodSeconds;
  };
  t.deepEqual([0, 45_000, 3_600_000, -90_000].map(secondsAfter), [60, 15, 0, 60]);
});
