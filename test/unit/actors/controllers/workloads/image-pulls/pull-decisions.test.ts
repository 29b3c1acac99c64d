import test from 'ava';
import type { NodeItem } from '../../../../../../actors/controllers/node-view.js';
import { type PodItem, podsView } from '../../../../../../actors/controllers/pod-view.js';
import { planPulls, templateId } from '../../../../../../actors/controllers/workloads/image-pulls/pull-plan.js';
import {
  planSlots,
  type Puller,
  type PullPhase,
  SLOT_MS,
} from '../../../../../../actors/controllers/workloads/image-pulls/pull-slots.js';
import type { Pod } from '../../../../../../schemas/meta/object.js';
import {
  imageRequestOf,
  PULLED_CONDITION,
  pulledMessage,
  REQUEST_ANNOTATION,
} from '../../../../../../schemas/sites/image-pulls.js';

const templateOf = (image: string, imagePullPolicy: 'Never' | 'Always' = 'Always') => ({
  spec: { containers: [{ name: 'app', image, imagePullPolicy }] },
});

function aPod({ containersReady = 'True', requested = '', pulled = '' }): PodItem {
  const request = { images: [{ image: requested }], secrets: [], template: templateId(templateOf(requested)) };
  const conditions = [
    { type: 'ContainersReady', status: containersReady },
    { type: PULLED_CONDITION, status: 'True', message: pulledMessage([{ image: pulled }]) },
  ];
  const annotations = requested ? { [REQUEST_ANNOTATION]: JSON.stringify(request) } : {};
  const metadata = { name: 'web', creationTimestamp: '', annotations };
  return podsView.project({ metadata, spec: { nodeName: 'a' }, status: { conditions } } as unknown as Pod, 'web')!;
}

const waits = (pod: PodItem, template = templateOf('app:3')) =>
  planPulls(template, [pod], () => true, { prePullNodes: new Set(['a']) })?.waiting.has(pod) ?? false;

test('only the answer to a request for the current template ends the wait', (t) => {
  t.true(waits(aPod({})));
  t.true(waits(aPod({ requested: 'app:2', pulled: 'app:2' })));
  t.true(waits(aPod({ requested: 'app:3', pulled: 'app:2' })));
  t.false(waits(aPod({ requested: 'app:3', pulled: 'app:3' })));
});

test('a pod whose containers are not ready does not wait, nor does one for an image that is never pulled', (t) => {
  t.false(waits(aPod({ containersReady: 'False' })));
  t.false(waits(aPod({}), templateOf('app:3', 'Never')));
});

test('a malformed request counts as none', (t) => {
  const valid = { images: [{ image: 'a' }], secrets: ['s'], template: 't' };
  const parse = (text: string) =>
    imageRequestOf({ metadata: { annotations: { [REQUEST_ANNOTATION]: text } } } as never);
  t.deepEqual(parse(JSON.stringify(valid)), valid);
  for (const text of ['', '{', 'null', '7', '[]']) t.is(parse(text), undefined, text);
  for (const wrong of [{ images: [null] }, { images: 'a' }, { secrets: 's' }, { secrets: [1] }, { template: {} }])
    t.is(parse(JSON.stringify({ ...valid, ...wrong })), undefined, JSON.stringify(wrong));
});

/** The first letter of the name is the site. */
function aPuller(name: string, phase: PullPhase, sinceMs = 0, conditions = {}): Puller {
  const node = { site: name[0], prePulls: true, conditions: { Ready: 'True', ...conditions } } as unknown as NodeItem;
  return { pod: { name } as PodItem, node, phase, sinceMs };
}

const granted = (pullers: readonly Puller[], limit: number, nowMs = 10) =>
  planSlots(pullers, limit, nowMs).grant.map(({ name }) => name);

test('slots go to the pods that have waited longest, and a site gets at most a tenth of them', (t) => {
  t.deepEqual(granted([aPuller('a', 'waiting', 2), aPuller('b', 'waiting', 1), aPuller('c', 'pulling')], 2), ['b']);
  const crowd = ['a2', 'a3', 'b1'].map((name) => aPuller(name, 'waiting'));
  t.deepEqual(granted([aPuller('a1', 'pulling'), ...crowd], 20), ['a2', 'b1']);
});

const inNamespace = (namespace: string, puller: Puller): Puller => ({ ...puller, pod: { ...puller.pod, namespace } });

test('a namespace with many slow pulls leaves slots to another, in the fleet and in each site', (t) => {
  const crowd = 'abcdefghijklmnopqrst'.split('').map((site) => inNamespace('slow', aPuller(`${site}1`, 'waiting')));
  t.is(granted(crowd, 10).length, 9);
  const holding = crowd.map((puller, index): Puller => (index < 9 ? { ...puller, phase: 'pulling' } : puller));
  t.deepEqual(granted([...holding, inNamespace('shop', aPuller('a2', 'waiting', 5))], 10), ['a2']);
});

test('namespaces take turns, however long the pods of one have waited', (t) => {
  const early = ['a', 'b', 'c'].map((name) => inNamespace('slow', aPuller(name, 'waiting')));
  t.deepEqual(granted([...early, inNamespace('shop', aPuller('d', 'waiting', 5))], 2), ['a', 'd']);
});

test('a node that reports all its pods as pulling does not stop the pulls of other sites', (t) => {
  const claimed = Array.from({ length: 110 }, (_, index) => aPuller(`a${index}`, 'pulling'));
  t.deepEqual(granted([...claimed, aPuller('b', 'waiting')], 50), ['b']);
});

test('a team that gives slots to its own pods stops no other namespace, at any site', (t) => {
  const forged = 'abcdefghijkl'
    .split('')
    .flatMap((site) => Array.from({ length: 20 }, (_, index) => aPuller(`${site}${index}`, 'pulling')))
    .map((puller) => inNamespace('team', puller));
  t.deepEqual(granted([...forged, inNamespace('shop', aPuller('a99', 'waiting'))], 50), ['a99']);
});

test('a slow pull stops counting when its slot expires', (t) => {
  const pullers = [aPuller('a', 'pulling', 5), aPuller('b', 'waiting')];
  t.like(planSlots(pullers, 1, SLOT_MS), { grant: [], expiryMs: SLOT_MS + 5 });
  t.deepEqual(granted(pullers, 1, SLOT_MS + 5), ['b']);
});

test('a node that is silent or short of disk space gets no slot', (t) => {
  for (const conditions of [{ Ready: 'Unknown' }, { DiskPressure: 'True' }])
    t.deepEqual(granted([aPuller('a', 'waiting', 0, conditions)], 1), []);
});
