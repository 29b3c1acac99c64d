import test from 'ava';
import { NodeIpamController } from '../../../../../actors/controllers/nodes/node-ipam-controller.js';
import { NETWORKS_ANNOTATION, type PodRanges, parsePodRanges } from '../../../../../schemas/addresses/pod-ranges.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const aNode = (name: string, networks?: string, podCIDR?: string) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, ...(networks !== undefined && { annotations: { [NETWORKS_ANNOTATION]: networks } }) },
  spec: podCIDR ? { podCIDR, podCIDRs: [podCIDR] } : {},
});

const services = (...cidrs: string[]) => ({ metadata: { name: 'kubernetes' }, spec: { cidrs } });

const rangesAfter = async (ranges: PodRanges | undefined, ...nodes: ReturnType<typeof aNode>[]) => {
  const stage = new Stage();
  stage.store.put('servicecidrs.networking.k8s.io', services('10.96.0.0/12'));
  for (const node of nodes) stage.store.put('nodes', node);
  const controller = new NodeIpamController('seed', ranges);
  await stage.start(controller);
  await stage.run(controller);
  const found = nodes.map(({ metadata }) => stage.get('nodes', undefined, metadata.name).spec);
  return { stage, found: found.map(({ podCIDR }) => podCIDR), specs: found };
};

const chosen = parsePodRanges('10.1.0.0/22') as PodRanges;

test('each node gets its own pod CIDR, and an existing one is kept', async (t) => {
  const { found, specs } = await rangesAfter(chosen, aNode('a'), aNode('b', undefined, '10.1.0.0/24'), aNode('c'));
  t.deepEqual(found, ['10.1.1.0/24', '10.1.0.0/24', '10.1.2.0/24']);
  t.deepEqual(specs[0].podCIDRs, ['10.1.1.0/24']);
});

test('without a cluster CIDR, only annotated nodes get a pod CIDR, and it avoids host networks', async (t) => {
  const { found } = await rangesAfter(undefined, aNode('a', '10.208.0.0/13,10.216.0.0/14'), aNode('b'), aNode('c', ''));
  t.regex(found[0], /^10\.2(20|21|22|23)\.\d+\.0\/24$/);
  t.is(found[1], undefined);
  t.regex(found[2], /^10\.2(20|21|22|23)\.\d+\.0\/24$/);
  t.not(found[0], found[2]);
});

test('an exhausted cluster CIDR emits CIDRNotAvailable, and the node is requeued', async (t) => {
  const { stage, found } = await rangesAfter(parsePodRanges('10.1.0.0/24') as PodRanges, aNode('a'), aNode('b'));
  t.deepEqual(found, ['10.1.0.0/24', undefined]);
  t.deepEqual(
    stage.events.map(({ reason, message }) => [reason, message]),
    [['CIDRNotAvailable', 'Node b status is now: CIDRNotAvailable']],
  );
  t.deepEqual(
    stage.outcomes.filter(({ kind }) => kind === 'again'),
    [{ kind: 'again', afterMs: 30_000 }],
  );
});

test('pod CIDRs wait for the ServiceCIDR, and are dual-stack if it is', async (t) => {
  const stage = new Stage();
  stage.store.put('nodes', aNode('a', ''));
  const controller = new NodeIpamController('seed', chosen);
  await stage.start(controller);
  await stage.run(controller);
  t.deepEqual(stage.get('nodes', undefined, 'a').spec, {});
  stage.store.put('servicecidrs.networking.k8s.io', services('10.96.0.0/12', 'fd00:10:96::/112'));
  await stage.run(controller);
  const [first, second, ...others] = stage.get('nodes', undefined, 'a').spec.podCIDRs;
  t.is(first, '10.1.0.0/24');
  t.regex(second, /^fd[0-9a-f:]+::a01:0\/120$/);
  t.deepEqual(others, []);
});

test("one node's networks do not keep another from getting a pod CIDR", async (t) => {
  const { stage, found } = await rangesAfter(undefined, aNode('a', '10.0.0.0/8'), aNode('b', '10.208.0.0/13'));
  t.is(found[0], undefined);
  t.regex(found[1], /^10\.2(1[6-9]|2[0-3])\.\d+\.0\/24$/);
  t.true(stage.events.some(({ reason }) => reason === 'CIDROverlapsNetwork'));
});
