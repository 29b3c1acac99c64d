import test from 'ava';
import { nodeFacts } from '../../../../../actors/scheduler/facts/node-facts.js';
import { podIdentityOf } from '../../../../../actors/scheduler/facts/pod-identity.js';
import { podRequestOf } from '../../../../../actors/scheduler/facts/pod-request.js';
import { PodLocations } from '../../../../../actors/scheduler/topology/pod-locations.js';
import { aNode, aPod } from '../../../../harness/stage/hall.js';

const ZONE = 'topology.kubernetes.io/zone';
const node = (name: string, zone?: string) => nodeFacts(aNode(name, { labels: zone ? { [ZONE]: zone } : {} }) as never);
const pod = (uid: string, on: string, labels: any, more: { spec?: any; isTerminating?: boolean } = {}) => {
  const made: any = aPod(uid, {}, more.spec);
  const object = { ...made, metadata: { ...made.metadata, labels } };
  return {
    uid,
    node: on,
    identity: podIdentityOf(object),
    request: podRequestOf(object),
    isTerminating: more.isTerminating ?? false,
  };
};
const ofApp = (app: string) => [{ namespaces: ['default'], labelSelector: { matchLabels: { app } } }];

function aCensus() {
  const locations = new PodLocations();
  for (const [name, zone] of [
    ['n1', 'a'],
    ['n2', 'a'],
    ['n3', 'b'],
    ['n4', undefined],
  ] as const)
    locations.setNode(node(name, zone));
  return locations;
}
const perZone = (locations: PodLocations, app = 'x') =>
  Object.fromEntries(locations.selected(ofApp(app), false).perDomain(ZONE).domains);

test('a new selector is counted over all pods, and a known one is updated as pods change', (t) => {
  const locations = aCensus();
  locations.observe(pod('p1', 'n1', { app: 'x' }));
  t.deepEqual(perZone(locations), { a: 1 });
  locations.observe(pod('p2', 'n2', { app: 'x' }));
  locations.observe(pod('p3', 'n3', { app: 'x' }));
  locations.observe(pod('p4', 'n4', { app: 'x' }));
  locations.observe(pod('p5', 'n3', { app: 'y' }));
  t.deepEqual(perZone(locations), { a: 2, b: 1 });
  locations.observe(pod('p3', 'n3', { app: 'y' }));
  locations.removeObserved('p1');
  t.deepEqual(perZone(locations), { a: 1 });
  t.deepEqual(perZone(locations, 'y'), { b: 2 });
});

test('the counts per domain follow nodes that are relabelled, removed or added', (t) => {
  const locations = aCensus();
  locations.observe(pod('p1', 'n1', { app: 'x' }));
  locations.observe(pod('p2', 'late', { app: 'x' }));
  t.deepEqual(perZone(locations), { a: 1 });
  locations.setNode(node('n1', 'b'));
  locations.setNode(node('late', 'c'));
  t.deepEqual(perZone(locations), { b: 1, c: 1 });
  locations.dropNode('n1');
  t.deepEqual(perZone(locations), { c: 1 });
});

test('an award counts until it is observed or released, and releasing an observed pod has no effect', (t) => {
  const locations = aCensus();
  t.deepEqual(perZone(locations), {});
  locations.award(pod('p1', 'n1', { app: 'x' }));
  locations.award(pod('p2', 'n3', { app: 'x' }));
  t.deepEqual(perZone(locations), { a: 1, b: 1 });
  locations.release('p1');
  locations.observe(pod('p2', 'n3', { app: 'x' }));
  locations.release('p2');
  locations.award(pod('p2', 'n1', { app: 'x' }));
  t.deepEqual(perZone(locations), { b: 1 });
  locations.removeObserved('p2');
  t.deepEqual(perZone(locations), {});
});

test('spread counts include empty domains of eligible nodes and exclude terminating pods', (t) => {
  const locations = aCensus();
  locations.observe(pod('p1', 'n1', { app: 'x' }));
  const tally = locations.selected(ofApp('x'), true).spread(ZONE, 'all', ({ labels }) => labels[ZONE] !== undefined);
  t.deepEqual([tally.min(), tally.max(), tally.domains.size], [0, 1, 2]);
  locations.observe(pod('p2', 'n3', { app: 'x' }));
  locations.observe(pod('p3', 'n3', { app: 'x' }));
  t.deepEqual([tally.min(), tally.max()], [1, 2]);
  locations.observe(pod('p3', 'n3', { app: 'x' }, { isTerminating: true }));
  t.deepEqual([tally.min(), tally.max()], [1, 1]);
  t.is(tally.leastExcept([0, 1]), 1);
  t.is(tally.leastExcept([0, 2]), Number.POSITIVE_INFINITY);
  locations.setNode(node('n5', 'c'));
  t.is(tally.min(), 0);
});

test('the terms of existing pods match the pods that they select, as long as some pod has them', (t) => {
  const locations = aCensus();
  const term = { labelSelector: { matchLabels: { app: 'x' } }, topologyKey: ZONE };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  locations.observe(pod('shy', 'n1', { app: 'shy' }, { spec: { affinity } }));
  const [met] = locations.termsThatMatch(pod('p', '', { app: 'x' }).identity);
  t.deepEqual(Object.fromEntries(met!.count.perDomain(ZONE).domains), { a: 1 });
  t.is(locations.matchingTermsKey(pod('p', '', { app: 'y' }).identity), '');
  t.not(locations.matchingTermsKey(pod('p', '', { app: 'x' }).identity), '');
  locations.removeObserved('shy');
  t.is(met!.count.total, 0);
});
