import test from 'ava';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

const inZone = (name: string, zone: string, more: any = {}) =>
  aNode(name, { ...more, labels: { 'topology.kubernetes.io/zone': zone, ...more.labels } });
const threeZones = (perZone: number) =>
  ['a', 'b', 'c'].flatMap((zone) => Array.from({ length: perZone }, (_, i) => inZone(`${zone}${i}`, zone)));

const labelled = (name: string, labels: any, spec: any = {}, namespace = 'default') => {
  const pod: any = aPod(name, { cpu: '100m' }, spec);
  return { ...pod, metadata: { ...pod.metadata, namespace, labels } };
};
const ZONE = 'topology.kubernetes.io/zone';
const HOST = 'kubernetes.io/hostname';
const select = (labels: any) => ({ matchLabels: labels });
const near = (labels: any, topologyKey = ZONE, more: any = {}) => ({
  labelSelector: select(labels),
  topologyKey,
  ...more,
});
const required = (...terms: any[]) => ({ requiredDuringSchedulingIgnoredDuringExecution: terms });
const preferred = (...terms: any[]) => ({
  preferredDuringSchedulingIgnoredDuringExecution: terms.map((podAffinityTerm) => ({ weight: 100, podAffinityTerm })),
});
const spread = (labels: any, topologyKey = ZONE, more: any = {}) => ({
  topologySpreadConstraints: [
    { maxSkew: 1, topologyKey, whenUnsatisfiable: 'DoNotSchedule', labelSelector: select(labels), ...more },
  ],
});

async function open(nodes: any[], ...pods: any[]) {
  const hall = new Hall();
  hall.put('nodes', ...nodes);
  hall.put('pods', ...pods);
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
}

const bound = (hall: Hall) => [...hall.store.of('pods').values()].filter((pod) => pod['spec'].nodeName);
const why = (hall: Hall, name: string): string =>
  hall.pod(name).status.conditions?.find(({ type }: any) => type === 'PodScheduled')?.message ?? '';
const perZone = (hall: Hall) => {
  const counts: Record<string, number> = {};
  for (const pod of bound(hall)) {
    const zone = hall.store.of('nodes').get(pod['spec'].nodeName)!.metadata.labels![ZONE]!;
    counts[zone] = (counts[zone] ?? 0) + 1;
  }
  return counts;
};
const many = (number: number, make: (i: number) => any) => Array.from({ length: number }, (_, i) => make(i));

test('pods with anti-affinity to each other get one node each, and the extra pod reports why', async (t) => {
  const pods = many(4, (i) =>
    labelled(`p${i}`, { app: 'x' }, { affinity: { podAntiAffinity: required(near({ app: 'x' }, HOST)) } }),
  );
  const hall = await open(threeZones(1), ...pods);
  t.deepEqual(Object.values(hall.perNode()), [1, 1, 1, 1]);
  const [left] = [...hall.store.of('pods').values()].filter((pod) => !pod['spec'].nodeName);
  t.regex(
    why(hall, left!.metadata.name),
    /^0\/3 nodes are available: 3 node\(s\) didn't match pod anti-affinity rules\./,
  );
  hall.store.remove('pods', `default/${bound(hall)[0]!.metadata.name}` as never);
  hall.clock.jump(20_000);
  await hall.settle();
  t.is(bound(hall).length, 3);
});

test('the anti-affinity of an existing pod blocks matching pods that have no rules of their own', async (t) => {
  const hall = await open([inZone('a0', 'a'), inZone('a1', 'a')], {
    ...labelled('lone', { app: 'lone' }, { affinity: { podAntiAffinity: required(near({ app: 'x' })) } }),
  });
  t.is(bound(hall).length, 1);
  hall.put('pods', labelled('x', { app: 'x' }), labelled('y', { app: 'y' }));
  await hall.settle();
  t.is(hall.pod('x').spec.nodeName, undefined);
  t.truthy(hall.pod('y').spec.nodeName);
  t.regex(why(hall, 'x'), /2 node\(s\) didn't satisfy existing pods anti-affinity rules\./);
});

test('pods with affinity to each other join the zone of the first, and unmet affinity stays pending', async (t) => {
  const group = many(6, (i) =>
    labelled(`p${i}`, { app: 'x' }, { affinity: { podAffinity: required(near({ app: 'x' })) } }),
  );
  const hall = await open(
    threeZones(2),
    ...group,
    labelled('fan', {}, { affinity: { podAffinity: required(near({ app: 'star' })) } }),
  );
  t.deepEqual(Object.values(perZone(hall)), [6]);
  t.regex(why(hall, 'fan'), /^0\/6 nodes are available: 6 node\(s\) didn't match pod affinity rules\./);
  hall.put('pods', labelled('star', { app: 'star' }, { nodeSelector: { [ZONE]: 'b' } }));
  await hall.settle();
  hall.clock.jump(20_000);
  await hall.settle();
  t.regex(hall.pod('fan').spec.nodeName, /^b/);
});

test('topology spread respects maxSkew, and a full zone limits the other zones', async (t) => {
  const tiny = inZone('c0', 'c', { allocatable: { pods: '2' } });
  const nodes = [...threeZones(2).filter(({ metadata }) => !metadata.name.startsWith('c')), tiny];
  const hall = await open(nodes, ...many(12, (i) => labelled(`p${i}`, { app: 'x' }, spread({ app: 'x' }))));
  t.deepEqual(perZone(hall), { a: 3, b: 3, c: 2 });
  const [left] = [...hall.store.of('pods').values()].filter((pod) => !pod['spec'].nodeName);
  t.regex(
    why(hall, left!.metadata.name),
    /^0\/5 nodes are available: 1 Too many pods, 4 node\(s\) didn't match pod topology spread constraints\./,
  );
});

test('nodes without the topology label are reported separately, and minDomains is enforced', async (t) => {
  const nodes = [inZone('a0', 'a'), aNode('plain')];
  const hall = await open(
    nodes,
    ...many(3, (i) => labelled(`p${i}`, { app: 'x' }, spread({ app: 'x' }, ZONE, { maxSkew: 2, minDomains: 2 }))),
  );
  t.deepEqual(perZone(hall), { a: 2 });
  const [left] = [...hall.store.of('pods').values()].filter((pod) => !pod['spec'].nodeName);
  t.regex(
    why(hall, left!.metadata.name),
    /: 1 node\(s\) didn't match pod topology spread constraints, 1 node\(s\) didn't match pod topology spread constraints \(missing required label\)\./,
  );
});

test('nodeTaintsPolicy Honor excludes tainted nodes from the spread domains', async (t) => {
  const nodes = [inZone('a0', 'a'), inZone('b0', 'b', { taints: [{ key: 't', effect: 'NoSchedule' }] })];
  const pods = (policy: string) =>
    many(3, (i) =>
      labelled(
        `${policy.toLowerCase()}${i}`,
        { app: policy },
        spread({ app: policy }, ZONE, { nodeTaintsPolicy: policy }),
      ),
    );
  const hall = await open(nodes, ...pods('Honor'), ...pods('Ignore'));
  const placed = (app: string) => bound(hall).filter(({ metadata }) => metadata.labels!['app'] === app).length;
  t.deepEqual([placed('Honor'), placed('Ignore')], [3, 1]);
});

test('preferred affinity, preferred anti-affinity and ScheduleAnyway guide placement but block no pod', async (t) => {
  const hall = await open(threeZones(3), labelled('star', { app: 'star' }, { nodeSelector: { [ZONE]: 'b' } }));
  hall.put(
    'pods',
    ...many(3, (i) =>
      labelled(`fan${i}`, { app: 'fan' }, { affinity: { podAffinity: preferred(near({ app: 'star' })) } }),
    ),
  );
  await hall.settle();
  t.deepEqual(perZone(hall), { b: 4 });
  hall.put(
    'pods',
    ...many(9, (i) =>
      labelled(`q${i}`, { app: 'q' }, { affinity: { podAntiAffinity: preferred(near({ app: 'q' }, HOST)) } }),
    ),
  );
  await hall.settle();
  const hosts = bound(hall)
    .filter(({ metadata }) => metadata.labels!['app'] === 'q')
    .map(({ spec }: any) => spec.nodeName);
  t.is(new Set(hosts).size, 9);
  hall.put(
    'pods',
    ...many(9, (i) =>
      labelled(`s${i}`, { app: 's' }, spread({ app: 's' }, ZONE, { whenUnsatisfiable: 'ScheduleAnyway' })),
    ),
  );
  await hall.settle();
  const zones = bound(hall)
    .filter(({ metadata }) => metadata.labels!['app'] === 's')
    .map(({ spec }: any): string => spec.nodeName[0]);
  t.deepEqual(zones.sort().join(''), 'aaabbbccc');
});

test('an affinity term matches its own namespace, the listed namespaces or its namespaceSelector', async (t) => {
  const hall = new Hall();
  hall.put('nodes', ...threeZones(1));
  hall.store.put('namespaces', {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'other', labels: { team: 'red' } },
  });
  hall.put('pods', labelled('star', { app: 'star' }, { nodeSelector: { [ZONE]: 'b' } }, 'other'));
  await hall.auctioneer.start();
  await hall.settle();
  const fan = (name: string, more: any) =>
    labelled(name, {}, { affinity: { podAffinity: required(near({ app: 'star' }, ZONE, more)) } });
  hall.put(
    'pods',
    fan('own', {}),
    fan('named', { namespaces: ['other'] }),
    fan('red', { namespaceSelector: { matchLabels: { team: 'red' } } }),
    fan('blue', { namespaceSelector: { matchLabels: { team: 'blue' } } }),
    fan('all', { namespaceSelector: {} }),
  );
  await hall.settle();
  const nodes = ['own', 'named', 'red', 'blue', 'all'].map((name) => hall.pod(name).spec.nodeName);
  t.deepEqual(nodes, [undefined, 'b0', 'b0', undefined, 'b0']);
  hall.store.put('namespaces', {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'other', labels: { team: 'blue' } },
  });
  hall.clock.jump(20_000);
  await hall.settle();
  t.is(hall.pod('blue').spec.nodeName, 'b0');
});

test('topology spread counts follow relabelled and terminating pods', async (t) => {
  const hall = await open(threeZones(1), ...many(3, (i) => labelled(`p${i}`, { app: 'x' }, spread({ app: 'x' }))));
  t.deepEqual(perZone(hall), { a: 1, b: 1, c: 1 });
  const inA = bound(hall).find(({ spec }: any) => spec.nodeName === 'a0')!;
  hall.put('pods', { ...inA, metadata: { ...inA.metadata, labels: { app: 'y' } } });
  hall.put('pods', labelled('next', { app: 'x' }, spread({ app: 'x' })));
  await hall.settle();
  t.is(hall.pod('next').spec.nodeName, 'a0');
  const inB = bound(hall).find(({ spec }: any) => spec.nodeName === 'b0')!;
  hall.put('pods', { ...inB, metadata: { ...inB.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } });
  hall.put('pods', labelled('after', { app: 'x' }, spread({ app: 'x' })));
  await hall.settle();
  t.is(hall.pod('after').spec.nodeName, 'b0', 'terminating pods do not count for spreading');
});

test('constraints hold across several pools, and every pod that fits is scheduled', async (t) => {
  const nodes = many(300, (i) => inZone(`n${i}`, 'abc'[i % 3]!));
  const hall = await open(
    nodes,
    ...many(200, (i) => labelled(`s${i}`, { app: 's' }, spread({ app: 's' }))),
    ...many(300, (i) =>
      labelled(`h${i}`, { app: 'h' }, { affinity: { podAntiAffinity: required(near({ app: 'h' }, HOST)) } }),
    ),
    ...many(50, (i) => labelled(`f${i}`, { app: 'f' }, { affinity: { podAffinity: required(near({ app: 'f' })) } })),
  );
  const of = (app: string) => bound(hall).filter(({ metadata }) => metadata.labels!['app'] === app);
  t.is(of('s').length, 200);
  const counts = [0, 1, 2].map(
    (zone) => of('s').filter(({ spec }: any) => Number(spec.nodeName.slice(1)) % 3 === zone).length,
  );
  t.true(Math.max(...counts) - Math.min(...counts) <= 1, counts.join());
  t.is(new Set(of('h').map(({ spec }: any) => spec.nodeName)).size, 300);
  t.is(of('f').length, 50);
  t.is(new Set(of('f').map(({ spec }: any) => Number(spec.nodeName.slice(1)) % 3)).size, 1);
});

test('a pod whose preferred node affinity lacks the preference is scheduled', async (t) => {
  const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1 } as never] };
  const hall = await open(threeZones(3), labelled('a', {}, { affinity: { nodeAffinity } }));
  t.deepEqual(Object.values(perZone(hall)), [1]);
});
