import test from 'ava';
import { imageIds, nodeImages } from '../../../../../actors/scheduler/facts/images.js';
import { nodeFacts } from '../../../../../actors/scheduler/facts/node-facts.js';
import { defaultProfile } from '../../../../../actors/scheduler/profiles/default-profile.js';
import { allocationScore } from '../../../../../actors/scheduler/scores/allocation.js';
import { balancedAllocation } from '../../../../../actors/scheduler/scores/balanced-allocation.js';
import { imageLocality, ImageSpread, podImages } from '../../../../../actors/scheduler/scores/image-locality.js';
import { leastAllocated } from '../../../../../actors/scheduler/scores/least-allocated.js';
import { mostAllocated } from '../../../../../actors/scheduler/scores/most-allocated.js';
import { nodeAffinity } from '../../../../../actors/scheduler/scores/node-affinity.js';
import { requestedToCapacityRatio } from '../../../../../actors/scheduler/scores/requested-to-capacity-ratio.js';
import { scorerOf } from '../../../../../actors/scheduler/scores/score.js';
import { taintToleration } from '../../../../../actors/scheduler/scores/taint-toleration.js';
import { aNode } from '../../../../harness/stage/hall.js';

const GIB = 2 ** 30;
const MIB = 2 ** 20;

const node = (more: any = {}) => nodeFacts(aNode('n1', more) as never);
const use = (cpuMillis = 0, memoryBytes = 0, others: Record<string, number> = {}) => ({
  cpuMillis,
  memoryBytes,
  scoredCpuMillis: cpuMillis,
  scoredMemoryBytes: memoryBytes,
  others: new Map(Object.entries(others)),
});
const request = (cpuMillis: number, memoryBytes: number, more: any = {}): any => ({
  cpuMillis,
  memoryBytes,
  scoredCpuMillis: cpuMillis,
  scoredMemoryBytes: memoryBytes,
  others: {},
  tolerations: [],
  images: [],
  ...more,
});
const cpuAndMemory = ['cpu', 'memory'].map((name) => ({ name, weight: 1 }));

test('LeastAllocated and MostAllocated average CPU and memory, including the new pod', (t) => {
  // With this pod, 25 % of the node's 4 cores and 50 % of its 8 GiB are allocated.
  const pod = request(500, 2 * GIB);
  t.is(allocationScore(leastAllocated, cpuAndMemory)(node(), use(500, 2 * GIB), pod), 62.5);
  t.is(allocationScore(mostAllocated, cpuAndMemory)(node(), use(500, 2 * GIB), pod), 37.5);
  t.is(allocationScore(leastAllocated, cpuAndMemory)(node(), use(9000, 9 * GIB), pod), 0);
  t.is(allocationScore(mostAllocated, cpuAndMemory)(node(), use(9000, 9 * GIB), pod), 100);
});

test('an extended resource counts by its weight, and only for pods that request it', (t) => {
  const score = allocationScore(mostAllocated, [
    { name: 'cpu', weight: 1 },
    { name: 'example.com/gpu', weight: 3 },
  ]);
  const gpus = node({ allocatable: { 'example.com/gpu': '4' } });
  const taken = use(1000, 0, { 'example.com/gpu': 1 });
  t.is(score(gpus, taken, request(1000, 0, { others: { 'example.com/gpu': 1 } })), 50);
  t.is(score(gpus, taken, request(0, 0)), 25);
  t.is(score(node(), taken, request(0, 0)), 25);
});

test('RequestedToCapacityRatio interpolates its shape, and omits resources that score 0 from the mean', (t) => {
  const line = requestedToCapacityRatio([
    { utilization: 20, score: 0 },
    { utilization: 60, score: 10 },
    { utilization: 100, score: 5 },
  ]);
  t.deepEqual(
    [10, 20, 40, 60, 80, 100, 200].map((taken) => line(taken, 100)),
    [0, 0, 50, 100, 75, 50, 50],
  );
  const score = allocationScore(line, cpuAndMemory, true);
  t.is(score(node(), use(), request(1600, 0)), 50);
  t.is(score(node(), use(), request(0, 0)), 0);
});

test('BalancedAllocation scores 75 if the pod leaves the balance unchanged, and more if it improves it', (t) => {
  const score = balancedAllocation(['cpu', 'memory']);
  t.is(score(node(), use(), request(2000, 4 * GIB)), 75);
  // The two fractions go from 0.5 apart to equal, so the standard deviation falls by 0.25.
  t.is(score(node(), use(2000, 0), request(0, 4 * GIB)), 87.5);
  t.is(score(node(), use(), request(4000, 0)), 50);
  t.is(score(node(), use(4000, 0), request(0, 8 * GIB)), 100);
  t.is(score(node(), use(4000, 0), request(0, 0)), 0, 'pods without requests would otherwise all go to one node');
});

test('BalancedAllocation uses the standard deviation, and its two-resource fast path agrees', (t) => {
  const gpus = node({ allocatable: { 'example.com/gpu': '4' } });
  const pod = request(2000, 0, { others: { 'example.com/gpu': 2 } });
  const three = balancedAllocation(['cpu', 'memory', 'example.com/gpu'])(gpus, use(), pod);
  // The standard deviation of 0.5, 0 and 0.5.
  t.is(three.toFixed(6), (75 - 50 * Math.sqrt(2) * (1 / 6)).toFixed(6));
  const [short, long] = [
    balancedAllocation(['cpu', 'memory']),
    balancedAllocation(['cpu', 'memory', 'example.com/no']),
  ];
  for (const [cpu, memory] of [
    [0, 0],
    [1000, 1 * GIB],
    [300, 7 * GIB],
  ] as const) {
    const [a, b] = [short, long].map((score) => score(gpus, use(cpu, memory), request(700, 1 * GIB)));
    t.is(a!.toFixed(9), b!.toFixed(9));
  }
});

test('preferred node affinity weights the terms of the pod and of the profile together', (t) => {
  const zone = (value: string, weight: number) => ({
    weight,
    term: { matchExpressions: [{ key: 'zone', operator: 'In', values: [value] }] },
  });
  const inA = node({ labels: { zone: 'a' } });
  t.is(nodeAffinity(inA, [zone('a', 30), zone('b', 10)]), 75);
  t.is(nodeAffinity(inA, [zone('b', 10)], [zone('a', 10)]), 50);
  t.is(nodeAffinity(inA), 0);
});

test('a node with more untolerated PreferNoSchedule taints scores less, however many there are', (t) => {
  const taint = (key: string) => ({ key, effect: 'PreferNoSchedule' });
  const scores = [[], [taint('a')], [taint('a'), taint('b')], [taint('a'), taint('b'), taint('c')]].map((taints) =>
    taintToleration(node({ taints }), [{ key: 'c', operator: 'Exists' }]),
  );
  t.deepEqual(
    scores.map((score) => Math.round(score)),
    [100, 25, 11, 11],
  );
});

const withImages = (...images: [string, number][]) =>
  nodeImages(images.map(([name, mebibytes]) => ({ names: [name, `${name}@sha256:1`], sizeBytes: mebibytes * MIB })));

test('ImageLocality scores size times the share of nodes with the image, from 23 to 1000 MiB per image', (t) => {
  const [big, small, none] = [withImages(['web:1', 523]), withImages(['web:1', 23]), withImages()];
  const spread = new ImageSpread();
  for (const images of [big, big, small, none]) spread.add(images);
  t.deepEqual(spread.of(['web:1', 'db']), [0.75, 0]);
  t.is(spread.of(['db']), undefined);
  spread.remove(none);
  const wanted = podImages(['web:1'], spread.of(['web:1']))!;
  t.is(imageLocality(big, wanted), (100 * 500) / 977);
  t.is(imageLocality(small, wanted), 0);
  t.is(imageLocality(none, wanted), 0);
  t.is(imageLocality(withImages(['web:1', 5000]), wanted), 100);
  const two = { ids: imageIds(['web:1', 'db']), spread: [1, 1] };
  t.is(imageLocality(big, two), (100 * 500) / 1977);
});

test('an image name without a tag means latest, even if it has a registry port', (t) => {
  const images = withImages(['web:latest', 100], ['localhost:5000/app:latest', 100]);
  const score = (name: string) => imageLocality(images, { ids: imageIds([name]), spread: [1] }) > 0;
  t.deepEqual(['web', 'web:latest', 'localhost:5000/app', 'web:1', 'web:latest@sha256:1'].map(score), [
    true,
    true,
    true,
    false,
    true,
  ]);
});

test('the total score uses the weights of the profile and omits disabled plugins', (t) => {
  const tainted = node({ taints: [{ key: 'a', effect: 'PreferNoSchedule' }] });
  const pod = request(1000, 2 * GIB);
  const whole = scorerOf(defaultProfile);
  t.is(whole.staticScore(node(), pod) - whole.staticScore(tainted, pod), 3 * 75);
  t.is(whole.resourceScore(node(), use(), pod), 75 + 75);
  t.deepEqual(whole.breakdown(node(), use(), pod), {
    TaintToleration: 300,
    NodeAffinity: 0,
    NodeResourcesFit: 75,
    NodeResourcesBalancedAllocation: 75,
    ImageLocality: 0,
  });
  const packing = scorerOf({
    ...defaultProfile,
    scores: { NodeResourcesFit: 5 },
    scoring: { type: 'MostAllocated', resources: [{ name: 'cpu', weight: 1 }] },
  });
  t.is(packing.staticScore(tainted, pod), 0);
  t.is(packing.resourceScore(node(), use(1000), pod), 250);
  t.deepEqual(packing.breakdown(node(), use(1000), pod), { NodeResourcesFit: 250 });
});
