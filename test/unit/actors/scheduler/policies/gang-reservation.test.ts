import assert from 'node:assert/strict';
import test from 'ava';
import { policyFacts } from '../../../../../schemas/placement/policy-texts.js';
import { fc } from '../../../../harness/fast-check.js';
import { sized } from '../../../../harness/test-size.js';
import { gangOf, nodes, PolicyHall } from './policy-hall.js';

const ON = { gangReservation: { maxSeconds: 60 } };
const WHOLE_NODE = { cpu: '4' };

/** Three nodes that are full of small pods. */
async function fullCluster(spec: object = ON): Promise<PolicyHall> {
  const hall = await PolicyHall.open(nodes(3), spec);
  hall.submit('small', 12);
  await hall.run(1);
  return hall;
}

/** Replaces the oldest small pod, and returns whether the new one got the freed capacity at once. */
async function replaceOne(hall: PolicyHall, victim = hall.running('small')[0]!): Promise<boolean> {
  hall.remove(victim);
  const [next] = hall.submit('small', 1);
  await hall.run(1);
  return hall.nodeOf(next) !== undefined;
}

const isRunning = (hall: PolicyHall, keys: readonly string[]) => keys.every((key) => hall.nodeOf(key));

test('a stream of small pods starves a gang without the reservation, but not with it', async (t) => {
  for (const spec of [{}, ON]) {
    const hall = await fullCluster(spec);
    const gang = hall.submit('ml', 2, WHOLE_NODE, gangOf('g', 2));
    await hall.run();
    for (let i = 0; i < 14; i++) await replaceOne(hall);
    await hall.run(10);
    t.is(isRunning(hall, gang), spec === ON);
    t.is(hall.running('small').length, spec === ON ? 4 : 12, 'no capacity stays reserved');
  }
});

test('the gang and the pods that it holds up say so, and their explanations show the time left', async (t) => {
  const hall = await fullCluster();
  const [member] = hall.submit('ml', 2, WHOLE_NODE, gangOf('g', 2));
  await hall.run();
  hall.remove(hall.running('small')[0]!);
  const [small] = hall.submit('small', 1);
  await hall.run(10);
  t.regex(hall.messageOf(member), /room for only 0; freed capacity is reserved for it for up to 60s$/);
  t.regex(hall.messageOf(small), /\. Free capacity is reserved for a waiting pod group\.$/);
  const explained = await hall.explain(small);
  t.is(explained.now?.fitting, 0);
  t.deepEqual(policyFacts(explained), [
    ['Reservation', 'capacity on 2 nodes is reserved for a waiting pod group, for up to 50s more'],
  ]);
  t.true((await hall.explain(member)).reservation?.isOwn);
});

const labelSelector = { matchLabels: { 'scheduling.troupe.dev/pod-group': 'g' } };
const apart = [{ topologyKey: 'kubernetes.io/hostname', labelSelector }];
const hopeless: Record<string, (hall: PolicyHall) => unknown> = {
  'is larger than the cluster': (hall) => hall.submit('ml', 4, WHOLE_NODE, gangOf('g', 4)),
  'fits only in the sum of all nodes': (hall) => hall.submit('ml', 4, { cpu: '3' }, gangOf('g', 4)),
  'lacks members': (hall) => hall.submit('ml', 1, WHOLE_NODE, gangOf('g', 2)),
  'needs a resource that no node has': (hall) => hall.submit('ml', 2, { cpu: '1', 'a.io/gpu': '1' }, gangOf('g', 2)),
  'selects too few nodes': (hall) =>
    hall.submit('ml', 2, WHOLE_NODE, gangOf('g', 2, { nodeSelector: { 'kubernetes.io/hostname': 'n1' } })),
  'needs more nodes for its anti-affinity': (hall) => {
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } };
    hall.submit('ml', 4, { cpu: '2' }, gangOf('g', 4, { affinity }));
  },
  'mounts a claim that does not exist': (hall) =>
    hall.submit(
      'ml',
      2,
      WHOLE_NODE,
      gangOf('g', 2, { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }] }),
    ),
  'does not fit beside the DaemonSets': (hall) => {
    const metadata = { ownerReferences: [{ kind: 'DaemonSet', name: 'logs', controller: true }] };
    for (const nodeName of ['n1', 'n2']) hall.submit('system', 1, { memory: '1Gi' }, { spec: { nodeName }, metadata });
    hall.submit('ml', 2, { cpu: '4', memory: '8Gi' }, gangOf('g', 2));
  },
};

for (const [reason, submit] of Object.entries(hopeless))
  test(`a gang that ${reason} holds nothing, and does not keep a younger gang from the reservation`, async (t) => {
    const hall = await fullCluster();
    submit(hall);
    await hall.run(1);
    for (let i = 0; i < 3; i++) t.true(await replaceOne(hall));
    hall.submit('ml', 2, WHOLE_NODE, gangOf('younger', 2));
    await hall.run();
    t.deepEqual(
      hall.status.reservations.map(({ podGroup }: any) => podGroup),
      ['ml/younger'],
    );
  });

test('a reservation expires on time and is never granted again, although the auctioneer moves', async (t) => {
  const hall = await fullCluster();
  const [member] = hall.submit('ml', 3, WHOLE_NODE, gangOf('g', 3));
  await hall.run();
  t.false(await replaceOne(hall));
  await hall.run(29);
  await hall.restart();
  await hall.run(29);
  t.is(hall.running('small').length, 11);
  await hall.run(2);
  t.is(hall.running('small').length, 12);
  for (let i = 0; i < 2; i++) {
    await hall.run(200);
    t.true(await replaceOne(hall));
    await hall.restart();
  }
  t.regex(hall.messageOf(member), /its reservation has expired$/);
});

test('deleting a gang frees its reservation, and creating it again does not renew that at once', async (t) => {
  const hall = await fullCluster();
  const gang = hall.submit('ml', 3, WHOLE_NODE, gangOf('g', 3));
  await hall.run();
  t.false(await replaceOne(hall));
  await hall.run(49);
  hall.remove(...gang);
  await hall.run();
  t.is(hall.running('small').length, 12);
  hall.submit('ml', 3, WHOLE_NODE, gangOf('again', 3));
  await hall.run(40);
  t.true(await replaceOne(hall));
});

test('a higher priority and a pod for one named node take reserved capacity, and a lower priority does not', async (t) => {
  const hall = await fullCluster();
  hall.submit('ml', 3, WHOLE_NODE, gangOf('g', 3));
  await hall.run();
  hall.remove(...hall.running('small').filter((key) => hall.nodeOf(key) === 'n1'));
  const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n1'] }] }];
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
  const pods = [{ priority: 1 }, { affinity }, { priority: -1 }].flatMap((spec) =>
    hall.submit('x', 1, { cpu: '1' }, { spec }),
  );
  await hall.run();
  t.deepEqual(
    pods.map((key) => hall.nodeOf(key)),
    ['n1', 'n1', undefined],
  );
});

test('gangs get the reservation by priority and then by age, and all of them run in the end', async (t) => {
  const hall = await fullCluster();
  const gangs = new Map<string, string[]>();
  for (const [name, priority] of [
    ['older', 0],
    ['younger', 0],
    ['urgent', 1],
  ] as const) {
    gangs.set(name, hall.submit('ml', 3, WHOLE_NODE, gangOf(name, 3, { priority })));
    await hall.run(1);
  }
  for (const key of hall.running('small')) await replaceOne(hall, key);
  for (const name of ['urgent', 'older', 'younger']) {
    t.deepEqual(hall.running(), gangs.get(name), name);
    hall.remove(...hall.running());
    await hall.run(11);
  }
});

test('a small member does not take the node that was freed for a large one', async (t) => {
  const hall = await fullCluster();
  const gang = [
    ...hall.submit('ml', 1, { cpu: '1' }, gangOf('g', 3)),
    ...hall.submit('ml', 2, WHOLE_NODE, gangOf('g', 3)),
  ];
  await hall.run();
  const on = (node: string) => hall.running('small').filter((key) => hall.nodeOf(key) === node);
  hall.remove(...on('n1'), ...on('n2'), on('n3')[0]!);
  await hall.run(11);
  t.true(isRunning(hall, gang));
});

test('nodes whose pods will finish are reserved rather than nodes with a service on them', async (t) => {
  const hall = await PolicyHall.open(nodes(2), ON);
  hall.submit('web', 1, { cpu: '1' }, { spec: { nodeName: 'n1' } });
  const jobs = hall.submit('small', 4, { cpu: '1' }, { spec: { nodeName: 'n2', restartPolicy: 'Never' } });
  const gang = [...hall.submit('ml', 1, WHOLE_NODE, gangOf('g', 2)), ...hall.submit('ml', 1, {}, gangOf('g', 2))];
  await hall.run();
  for (const job of jobs) await replaceOne(hall, job);
  t.true(isRunning(hall, gang));
});

test('with fair shares, a reservation does not hold up a namespace with a lower share', async (t) => {
  const hall = await PolicyHall.open(nodes(3), { ...ON, fairShares: {} });
  hall.submit('ml', 2);
  await hall.run();
  hall.submit('ml', 3, WHOLE_NODE, gangOf('g', 3));
  await hall.run();
  hall.submit('small', 5);
  await hall.run();
  t.is(hall.running('small').length, 2);
});

test('turning the reservation off frees its capacity', async (t) => {
  const hall = await fullCluster();
  hall.submit('ml', 3, WHOLE_NODE, gangOf('g', 3));
  await hall.run();
  t.false(await replaceOne(hall));
  hall.setPolicy({});
  await hall.run(10);
  t.is(hall.running('small').length, 12);
});

test('a higher priority preempts on a reserved node, and the gang itself evicts nothing', async (t) => {
  const hall = await fullCluster();
  hall.submit('ml', 3, WHOLE_NODE, gangOf('g', 3, { priority: 1 }));
  await hall.run();
  const terminating = () => hall.running().filter((key) => hall.store.of('pods').get(key)!.metadata.deletionTimestamp);
  t.deepEqual(terminating(), []);
  const urgent = hall.submit('x', 1, { cpu: '1' }, { spec: { priority: 2 } });
  await hall.run();
  t.is(terminating().length, 1);
  hall.remove(...terminating());
  await hall.run();
  t.true(isRunning(hall, urgent));
});

test('interleaved gangs never run in part or deadlock, and each runs in the end despite small pods', async (t) => {
  const between = (min: number, max: number) => fc.integer({ min, max });
  const job = fc.record({ namespace: fc.constantFrom('a', 'b'), size: between(2, 3), cpu: between(1, 4) });
  const property = fc.asyncProperty(
    fc.array(job, { minLength: 3, maxLength: 6 }),
    fc.boolean(),
    async (jobs, isFair) => {
      const hall = await fullCluster({ gangReservation: { maxSeconds: 600 }, ...(isFair && { fairShares: {} }) });
      const gangs = jobs.map((): string[] => []);
      for (let member = 0; member < 3; member++)
        for (const [i, { namespace, size, cpu }] of jobs.entries())
          if (member < size) gangs[i]!.push(...hall.submit(namespace, 1, { cpu: `${cpu}` }, gangOf(`g${i}`, size)));
      const waiting = new Set(gangs);
      for (let step = 0; step < 100 && waiting.size > 0; step++) {
        hall.remove(...hall.running('small').slice(0, 2));
        if (hall.store.of('pods').size < 40) hall.submit('small', 2);
        await hall.run(3);
        for (const gang of waiting) {
          if (!gang.some((key) => hall.nodeOf(key))) continue;
          assert.ok(isRunning(hall, gang));
          hall.remove(...gang);
          waiting.delete(gang);
        }
      }
      assert.deepEqual(
        [...waiting].flat().map((key) => hall.messageOf(key)),
        [],
      );
    },
  );
  await t.notThrowsAsync(fc.assert(property, { numRuns: sized({ short: 8, long: 200 }) }));
});
