import test from 'ava';
import { Admission } from '../../../../runtime/writes/admission.js';
import { podSecurity } from '../../../../admission/plugins/pod-security.js';
import { existingPodWarnings } from '../../../../admission/plugins/existing-pod-warnings.js';
import type { Clock } from '../../../../runtime/process/clock.js';
import { pod as definition } from '../../../../schemas/kinds/pod/pod.js';
import { aConfigMap, FakeCache } from '../../../harness/stage/gateway-fakes.js';

/** A clock that advances by `stepMs` on each reading, and whose timers fire immediately. */
function stepping(stepMs: number): Clock {
  let nowMs = 0;
  const monotonic = () => (nowMs += stepMs);
  const after = (_ms: number, fn: () => void) => {
    queueMicrotask(fn);
    return { cancel: () => {} };
  };
  return { now: monotonic, monotonic, after };
}

const pods = (count: number, owner?: string): any[] =>
  Array.from({ length: count }, (_, i) => ({
    name: `${owner ?? 'alone'}-${i + 10_000}`,
    object: { owner },
    ties: owner ? { ownerReferences: [{ uid: owner, controller: true }] } : {},
  }));
const warn = (entries: any[], stepMs = 0) =>
  existingPodWarnings(
    { name: 'n', level: 'baseline:latest' },
    entries,
    (pod: any) => pod.owner ?? '',
    stepping(stepMs),
  );
const head = 'existing pods in namespace "n" violate the new PodSecurity enforce level "baseline:latest"';

test('at most 3,000 existing pods are checked, starting with one pod of each controller', async (t) => {
  t.deepEqual(await warn([...pods(3100, 'web'), ...pods(2, 'db'), ...pods(1)]), [
    'new PodSecurity enforce level only checked against the first 3000 of 3103 existing pods',
    head,
    'db-10000: db',
    'web-10000 (and 2997 other pods): web',
  ]);
});

test('the check of existing pods stops after one second', async (t) => {
  t.deepEqual(await warn(pods(20, 'web'), 100), [
    'new PodSecurity enforce level only checked against the first 10 of 20 existing pods',
    head,
    'web-10000 (and 9 other pods): web',
  ]);
});

test('PodSecurity skips pods while no namespace has a pod-security label', (t) => {
  const cache = new FakeCache();
  const caches: any = { loaded: () => cache, of: async () => cache };
  const admission = new Admission([podSecurity(caches, stepping(0))]);
  const isSeen = () => admission.pluginsFor(definition, 'CREATE', '') !== undefined;
  const enforced = { 'pod-security.kubernetes.io/enforce': 'baseline' };
  cache.put(aConfigMap('a', { other: 'x' }));
  t.false(isSeen());
  cache.put(aConfigMap('b', enforced));
  cache.put(aConfigMap('c', enforced));
  t.true(isSeen());
  cache.put(aConfigMap('b'));
  t.true(isSeen());
  cache.remove('default/c');
  t.false(isSeen());
});
