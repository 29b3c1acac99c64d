import test from 'ava';
import { decideSetAside, digestOf, type Incident } from '../../../../runtime/containment/incidents.js';
import { Stall } from '../../../../runtime/containment/stall.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

function isGroupSetAside(group: string, keys: string): boolean {
  const incidents = keys.split('').map(
    (key, atMs): Incident => ({
      component: 'admission',
      key,
      group,
      objects: [],
      cause: 'stalled',
      process: 'a',
      atMs,
    }),
  );
  return decideSetAside(incidents).some(({ isGroup }) => isGroup);
}

test("one namespace's incidents do not set a policy aside for all", (t) => {
  t.false(isGroupSetAside('ValidatingAdmissionPolicy guard', 'aaaaaaaa'));
  t.true(isGroupSetAside('ValidatingAdmissionPolicy guard', 'aabbcc'));
  t.true(isGroupSetAside('namespace shop', 'aaaaaa'));
});

test('a return to a spec that was once set aside is a change', (t) => {
  const at = (generation: number) => digestOf({ metadata: { uid: 'a', generation } } as KubeObject);
  t.not(at(1), at(3));
});

test('work is not charged for the memory that others took between its samples', (t) => {
  const [early, other] = ['early', 'other'].map((key) => ({ component: 'controller', key }));
  const stall = new Stall(10_000);
  const judge = (work: typeof early, heapBytes: number) =>
    stall.judge({ work, cpuMs: 0, heapBytes, heapLimitBytes: 100 });
  t.deepEqual([judge(early, 0), judge(other, 30), judge(undefined, 60), judge(early, 61)], Array(4).fill('busy'));
  t.is(judge(other, 111), 'stalled');
});
