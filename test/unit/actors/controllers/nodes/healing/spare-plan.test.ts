import test from 'ava';
import type {
  HealingNode,
  HealingPod,
  Spare,
} from '../../../../../../actors/controllers/nodes/healing/healing-views.js';
import { planSpares, type SparePlan } from '../../../../../../actors/controllers/nodes/healing/spare-plan.js';

const till = { uid: 'till', namespace: 'shop', node: 'a', isReady: true } as HealingPod;
const spareOf = (uid: string, isStarted = true): Spare =>
  ({ name: 'spare', namespace: 'shop', node: 'c', spare: { primary: { uid, node: 'a' }, isStarted } }) as Spare;

/** `nodes` has the status of each node's Ready condition. The namespace has a quota. */
function plan(nodes: Record<string, string>, spare: Spare, refusal?: string, isSilent = false): SparePlan {
  const workload = { uid: 'set', title: 'Deployment shop/till', controller: undefined, replicas: 1, refusal };
  return planSpares({
    nodes: new Map(Object.entries(nodes).map(([name, ready]) => [name, { name, ready, canHeal: true } as HealingNode])),
    pods: new Map([[till.uid, till]]),
    spares: [spare],
    views: { workloadOf: () => workload, podsOf: () => [till], hasQuota: () => true, isSilent: () => isSilent },
  });
}

test('a spare without a primary delays new spares under a quota, unless its node is silent', (t) => {
  t.deepEqual(plan({ a: 'True', b: 'True', c: 'True' }, spareOf('gone')).protect, []);
  t.deepEqual(plan({ a: 'True', b: 'True', c: 'Unknown' }, spareOf('gone')).protect, [till]);
});

test('a started spare outside the site retires when its primary or a successor is ready', (t) => {
  const nothing = { protect: [], remove: [], retire: [], handOver: [], evict: [] };
  t.deepEqual(plan({ a: 'Unknown' }, spareOf('till')), nothing);
  for (const spare of [spareOf('till'), spareOf('gone')])
    t.deepEqual(plan({ a: 'True' }, spare), { ...nothing, retire: [spare] });
});

test('a spare outside the site is removed if it is dormant or must not run twice', (t) => {
  t.is(plan({ a: 'Unknown' }, spareOf('till', false)).remove.length, 1);
  t.is(plan({ a: 'Unknown' }, spareOf('till'), 'its strategy is Recreate').remove.length, 1);
});

test('a spare on a silent node outside the site is not removed, and does not count as protection', (t) => {
  const spare = spareOf('till', false);
  t.like(plan({ a: 'Unknown' }, spare, undefined, true), { remove: [], retire: [] });
  t.like(plan({ a: 'True', b: 'True' }, spare, undefined, true), { remove: [], protect: [till] });
});
