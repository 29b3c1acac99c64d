import test from 'ava';
import { parse } from 'yaml';
import { parseSchedulerConfiguration } from '../../../../../actors/scheduler/profiles/scheduler-configuration.js';
import { SeededRandom } from '../../../../../server/process/seeded-random.js';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

const configured = (profiles: string) =>
  parseSchedulerConfiguration(
    parse(`{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [${profiles}]}`),
  );

const open = async (profiles: string, ...nodes: any[]) => {
  const hall = new Hall(configured(profiles));
  hall.put('nodes', ...nodes);
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
};

const PACKER = `{schedulerName: packer, percentageOfNodesToScore: 100,
  plugins: {score: {disabled: [{name: NodeResourcesBalancedAllocation}]}},
  pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: MostAllocated}}}]}`;

const by = (schedulerName: string, spec: any = {}) => ({ schedulerName, ...spec });
const nodesOf = (hall: Hall, prefix: string) =>
  new Set(
    [...hall.store.of('pods').values()]
      .filter(({ metadata }) => metadata.name.startsWith(prefix))
      .map((pod: any) => pod.spec.nodeName),
  );
const message = (pod: any) => pod.status.conditions?.[0]?.message;

test('each profile scores its own pods and emits events under its own scheduler name', async (t) => {
  const nodes = Array.from({ length: 4 }, (_, i) => aNode(`n${i}`));
  const hall = await open(`{schedulerName: default-scheduler}, ${PACKER}`, ...nodes);
  hall.put('pods', ...Array.from({ length: 4 }, (_, i) => aPod(`wide-${i}`, { cpu: '100m' })));
  await hall.settle();
  hall.put('pods', ...Array.from({ length: 8 }, (_, i) => aPod(`tight-${i}`, { cpu: '100m' }, by('packer'))));
  await hall.settle();
  t.is(nodesOf(hall, 'wide').size, 4);
  t.is(nodesOf(hall, 'tight').size, 1);
  t.deepEqual([...new Set(hall.events.map(({ component }) => component))], ['default-scheduler', 'packer']);
});

test('pods whose schedulerName matches no profile get no binding, condition or event', async (t) => {
  const hall = await open(PACKER, aNode('n1'));
  hall.put('pods', aPod('a', {}, by('default-scheduler')), aPod('b', {}, by('foreign')), aPod('c', {}, by('packer')));
  await hall.settle();
  t.deepEqual(
    ['a', 'b', 'c'].map((name) => hall.pod(name).spec.nodeName),
    [undefined, undefined, 'n1'],
  );
  t.is(hall.pod('a').status.conditions, undefined);
  t.is(hall.events.length, 1);
});

test('a filter that one profile disables still applies to the other profiles', async (t) => {
  const tainted = aNode('n1', { taints: [{ key: 'a', effect: 'NoSchedule' }] });
  const off = '{schedulerName: bold, plugins: {filter: {disabled: [{name: TaintToleration}]}}}';
  const hall = await open(`{schedulerName: default-scheduler}, ${off}`, tainted);
  hall.put('pods', aPod('shy'), aPod('bold', {}, by('bold')));
  await hall.settle();
  t.is(hall.pod('bold').spec.nodeName, 'n1');
  t.true(message(hall.pod('shy')).startsWith('0/1 nodes are available: 1 node(s) had untolerated taint(s).'));
});

test('addedAffinity restricts the pods of a profile to matching nodes, and is reported if none match', async (t) => {
  const only = (pool: string) => `{schedulerName: ${pool}, pluginConfig: [{name: NodeAffinity, args: {addedAffinity:
    {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms:
      [{matchExpressions: [{key: pool, operator: In, values: [${pool}]}]}]}}}}]}`;
  const hall = await open(`${only('batch')}, ${only('web')}`, aNode('n1'), aNode('n2', { labels: { pool: 'batch' } }));
  hall.put('pods', aPod('batch', {}, by('batch')), aPod('web', {}, by('web')));
  await hall.settle();
  t.is(hall.pod('batch').spec.nodeName, 'n2');
  t.true(
    message(hall.pod('web')).startsWith(
      "0/2 nodes are available: 2 node(s) didn't match scheduler-enforced node affinity.",
    ),
  );
});

test('an extended resource that a profile ignores is not checked against node capacity', async (t) => {
  const profile = (name: string, args: string) =>
    `{schedulerName: ${name}, pluginConfig: [{name: NodeResourcesFit, args: ${args}}]}`;
  const hall = await open(
    [
      profile('whole', '{ignoredResources: [example.com/foo]}'),
      profile('group', '{ignoredResourceGroups: [example.com]}'),
      profile('none', '{ignoredResources: [cpu, example.com/bar]}'),
    ].join(', '),
    aNode('n1'),
  );
  const names = ['whole', 'group', 'none'];
  hall.put('pods', ...names.map((name) => aPod(name, { 'example.com/foo': '1' }, by(name))));
  hall.put('pods', aPod('cpu', { cpu: '9' }, by('none')));
  await hall.settle();
  t.deepEqual(
    [...names, 'cpu'].map((name) => hall.pod(name).spec.nodeName),
    ['n1', 'n1', undefined, undefined],
  );
});

test('ImageLocality prefers the node that already has the large image of a pod', async (t) => {
  const having = (name: string, image: string) => {
    const node: any = aNode(name);
    node.status.images = [{ names: [image], sizeBytes: 900 * 2 ** 20 }];
    return node;
  };
  const plain = '{schedulerName: default-scheduler, plugins: {score: {enabled: [{name: ImageLocality, weight: 9}]}}}';
  const hall = await open(plain, having('n1', 'web:1'), having('n2', 'db:latest'), aNode('n3'));
  const pods = Array.from({ length: 4 }, (_, i) => {
    const pod: any = aPod(`db-${i}`, { cpu: '10m' });
    pod.spec.containers[0].image = 'db';
    return pod;
  });
  hall.put('pods', ...pods);
  await hall.settle();
  t.deepEqual(hall.perNode(), { n2: 4 });
});

interface Size {
  readonly cpu: number;
  readonly memory: number;
}

/**
 * Best-fit decreasing: puts each item, largest first, into the bin that has the least space left afterwards. Returns
 * the items that were placed.
 */
function bestFitDecreasing(items: readonly Size[], bins: number, bin: Size): Size[] {
  const left = Array.from({ length: bins }, () => ({ ...bin }));
  const share = ({ cpu, memory }: Size) => cpu / bin.cpu + memory / bin.memory;
  return [...items]
    .sort((a, b) => share(b) - share(a))
    .filter((item) => {
      const fitting = left.filter(({ cpu, memory }) => cpu >= item.cpu && memory >= item.memory);
      if (fitting.length === 0) return false;
      const best = fitting.reduce((a, b) => (share(a) <= share(b) ? a : b));
      best.cpu -= item.cpu;
      best.memory -= item.memory;
      return true;
    });
}

const sum = (sizes: readonly Size[]) =>
  sizes.reduce((a, b) => ({ cpu: a.cpu + b.cpu, memory: a.memory + b.memory }), { cpu: 0, memory: 0 });

for (const seed of [1, 2, 3]) {
  test(`MostAllocated packs at least 95% of what an offline packer does (seed ${seed})`, async (t) => {
    const random = new SeededRandom(seed);
    const between = (low: number, high: number) => low + Math.floor(random.next() * (high - low + 1));
    const bin = { cpu: 4000, memory: 8192 };
    const sizes = Array.from({ length: 400 }, () => ({ cpu: between(1, 20) * 100, memory: between(1, 20) * 200 }));
    const hall = await open(PACKER, ...Array.from({ length: 40 }, (_, i) => aNode(`n${i}`)));
    // Pods arrive in waves, so later ones get only the capacity that earlier ones left.
    for (let i = 0; i < sizes.length; i += 50) {
      const wave = sizes
        .slice(i, i + 50)
        .map(({ cpu, memory }, j) => aPod(`p${i + j}`, { cpu: `${cpu}m`, memory: `${memory}Mi` }, by('packer')));
      hall.put('pods', ...wave);
      await hall.settle();
      await hall.settle();
    }
    const placed = sum(sizes.filter((_, i) => hall.pod(`p${i}`).spec.nodeName));
    const offline = sum(bestFitDecreasing(sizes, 40, bin));
    const filled = (placed.cpu / offline.cpu + placed.memory / offline.memory) / 2;
    t.log(`${(filled * 100).toFixed(1)} %`);
    t.true(offline.cpu / (40 * bin.cpu) > 0.9, 'the pods must request more than the nodes can hold');
    t.true(filled >= 0.95, `${filled}`);
  });
}

const zoned = (...zones: string[]) =>
  zones.map((zone, i) => aNode(`n${i}`, { labels: { 'topology.kubernetes.io/zone': zone } }));
const owned = (name: string, app: string, owner?: string) => {
  const pod: any = aPod(name, { cpu: '1m' });
  pod.metadata.labels = { app, pod: name };
  if (owner)
    pod.metadata.ownerReferences = [
      { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: owner, uid: owner, controller: true },
    ];
  return pod;
};
const inZone = (hall: Hall, app: string, zone: string): number =>
  [...hall.store.of('pods').values()].filter(
    (pod: any) =>
      pod.metadata.labels.app === app &&
      (hall.store.of('nodes').get(pod.spec.nodeName as never) as any)?.metadata.labels[
        'topology.kubernetes.io/zone'
      ] === zone,
  ).length;
const many = (count: number, make: (i: number) => any) => Array.from({ length: count }, (_, i) => make(i));

test('default topology spread applies only to pods of a ReplicaSet or a Service', async (t) => {
  const hall = await open('{schedulerName: default-scheduler}', ...zoned('a', 'b', 'b', 'b', 'b', 'b'));
  hall.store.put(
    'replicasets.apps' as never,
    {
      metadata: { name: 'web', namespace: 'default' },
      spec: { selector: { matchLabels: { app: 'web' } } },
    } as never,
  );
  hall.store.put(
    'services' as never,
    {
      metadata: { name: 'db', namespace: 'default' },
      spec: { selector: { app: 'db' } },
    } as never,
  );
  hall.put('pods', ...many(12, (i) => owned(`web-${i}`, 'web', 'web')));
  await hall.settle();
  hall.put('pods', ...many(12, (i) => owned(`db-${i}`, 'db')));
  await hall.settle();
  hall.put('pods', ...many(12, (i) => owned(`own-${i}`, 'own')));
  await hall.settle();
  t.is(inZone(hall, 'web', 'a'), 6);
  t.is(inZone(hall, 'db', 'a'), 6);
  t.is(inZone(hall, 'own', 'a'), 0, 'scored by free capacity alone, and the node in zone a already has the most pods');
});

test('DoNotSchedule default constraints of a profile are enforced', async (t) => {
  const spread = `{schedulerName: default-scheduler, pluginConfig: [{name: PodTopologySpread, args: {defaultingType: List,
    defaultConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}]}}]}`;
  const [inA, inB] = zoned('a', 'b');
  const hall = await open(spread, inA, { ...inB, spec: { unschedulable: true } });
  hall.store.put(
    'services' as never,
    {
      metadata: { name: 'db', namespace: 'default' },
      spec: { selector: { app: 'db' } },
    } as never,
  );
  hall.put('pods', ...many(3, (i) => owned(`db-${i}`, 'db')), owned('free', 'free'));
  await hall.settle();
  t.is(inZone(hall, 'db', 'a'), 1);
  t.is(hall.pod('free').spec.nodeName, 'n0');
});

test('pods of a profile without DefaultPreemption preempt no pods', async (t) => {
  const peaceful = '{schedulerName: peaceful, plugins: {postFilter: {disabled: [{name: DefaultPreemption}]}}}';
  const hall = await open(`{schedulerName: default-scheduler}, ${peaceful}`, aNode('n1'));
  const asking = (name: string, schedulerName: string, priority: number) =>
    aPod(name, { cpu: '3' }, { schedulerName, priority });
  hall.put('pods', asking('low', 'default-scheduler', 0));
  await hall.settle();
  hall.put('pods', asking('calm', 'peaceful', 100));
  await hall.settle();
  t.is(hall.pod('low').metadata.deletionTimestamp, undefined);
  t.is(hall.pod('calm').status.nominatedNodeName, undefined);
  hall.put('pods', asking('rude', 'default-scheduler', 100));
  await hall.settle();
  t.is(hall.pod('rude').status.nominatedNodeName, 'n1');
});
