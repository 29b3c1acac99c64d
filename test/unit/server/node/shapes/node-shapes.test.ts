import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { parseNodeShapes } from '../../../../../server/node/shapes/node-shapes.js';
import { assignShapes, loadShapedNodes } from '../../../../../server/node/shapes/shaped-nodes.js';
import { root } from '../../../../harness/source-rules.js';

const whole = `
seed: 7
shapes:
  - name: small
    weight: 3
    cpu: 500m
    memory: 1Gi
    pods: 20
    zones: [a, b]
    labels: { disk: ssd }
    startDelay: 100ms-1s
    stopDelay: 50ms
  - name: big
    weight: 1
    resources: { example.com/gpu: 2 }
    taints: [{ key: gpu, effect: NoSchedule }]
  - name: odd
    count: 2
    failureRate: 0.25
`;

const shapeNames = (nodes: ReturnType<typeof assignShapes>) =>
  nodes.map(({ node }) => node?.labels?.['node.troupe.dev/shape'] ?? '');

test('a node gets the size, labels, taints and delays of its shape', (t) => {
  const nodes = assignShapes(parseNodeShapes(whole), 10);
  const small = nodes.find(({ node }) => node?.labels?.['disk'] === 'ssd');
  t.deepEqual(small?.node, {
    capacity: { cpu: '500m', memory: '1Gi', pods: '20' },
    labels: { 'node.troupe.dev/shape': 'small', 'topology.kubernetes.io/zone': 'a', disk: 'ssd' },
  });
  const { draw: _, ...machine } = small!.machine!;
  t.deepEqual(machine, {
    cpuCores: 0.5,
    memoryBytes: 1024 ** 3,
    startDelayMs: { minMs: 100, maxMs: 1_000 },
    stopDelayMs: 50,
    failureRate: 0,
  });
  const big = nodes.find(({ node }) => node?.taints);
  t.deepEqual(big?.node?.capacity, { 'example.com/gpu': '2' });
  t.deepEqual(big?.node?.taints, [{ key: 'gpu', effect: 'NoSchedule' }]);
});

test('shapes with a count get that many nodes, weights share the rest, and shapes are interleaved', (t) => {
  const names = shapeNames(assignShapes(parseNodeShapes(whole), 10));
  t.deepEqual(
    ['small', 'big', 'odd'].map((shape) => names.filter((name) => name === shape).length),
    [6, 2, 2],
  );
  t.deepEqual(new Set(names.slice(0, 5)).size, 3, 'the first half has some of each');
});

test('nodes left over by rounding are still assigned a shape', (t) => {
  const thirds = parseNodeShapes('shapes: [{ name: a }, { name: b }, { name: c }]');
  t.deepEqual(shapeNames(assignShapes(thirds, 5)).sort(), ['a', 'a', 'b', 'b', 'c']);
});

test('zones are assigned round-robin', (t) => {
  const nodes = assignShapes(parseNodeShapes('shapes: [{ name: a, count: 5, zones: [x, y] }]'), undefined);
  t.deepEqual(
    nodes.map(({ node }) => node?.labels?.['topology.kubernetes.io/zone']),
    ['x', 'y', 'x', 'y', 'x'],
  );
});

test('random draws are reproducible for the same file and differ between nodes', (t) => {
  const draws = () => assignShapes(parseNodeShapes(whole), 10).map(({ machine }) => machine!.draw!());
  t.deepEqual(draws(), draws());
  t.is(new Set(draws()).size, 10);
});

test('the example node shapes file is valid', (t) => {
  const file = path.join(root, 'deploy', 'examples', 'node-shapes.yaml');
  t.is(parseNodeShapes(readFileSync(file, 'utf8')).shapes.length, 3);
  t.is(loadShapedNodes(file, 1_000).length, 1_000);
});

const refusals: readonly [string, RegExp][] = [
  ['shapes: []', /shapes must have at least one item/],
  ['shapes: [', /invalid YAML/],
  ['- 1', /the file must be a mapping with the fields seed, shapes/],
  ['shapes: [{ cpu: 1 }]', /shapes\[0\]\.name must be a non-empty string/],
  ['shapes: [{ name: a b }]', /shapes\[0\]\.name: a valid label/],
  ['shapes: [{ name: a, ram: 1 }]', /shapes\[0\] has an unknown field ram/],
  ['shapes: [{ name: a, cpu: much }]', /shapes\[0\]\.cpu: quantities must match/],
  ['shapes: [{ name: a, cpu: -1 }]', /shapes\[0\]\.cpu must not be negative/],
  ['shapes: [{ name: a, cpu: 1, resources: { cpu: 2 } }]', /resources\[cpu\] is specified twice/],
  ['shapes: [{ name: a, count: 1, weight: 1 }]', /must not have both count and weight/],
  ['shapes: [{ name: a, count: 1.5 }]', /shapes\[0\]\.count must be an integer/],
  ['shapes: [{ name: a, weight: "8" }]', /shapes\[0\]\.weight must be a number without quotes: 8/],
  ['shapes: [{ name: a, failureRate: 2 }]', /failureRate must be a number from 0 to 1/],
  ['shapes: [{ name: a, startDelay: soon }]', /shapes\[0\]\.startDelay: "soon" is not a duration/],
  ['shapes: [{ name: a, startDelay: 2s-1s }]', /must list the shorter duration first/],
  ['shapes: [{ name: a, startDelay: 90m }]', /at most 60 minutes/],
  [
    'shapes: [{ name: a, taints: [{ key: a, effect: Never }] }]',
    /shapes\[0\]\.taints\[0\]\.effect: Unsupported value: "Never"/,
  ],
  ['shapes: [{ name: a, labels: { "a/b/c": d } }]', /shapes\[0\]\.labels: a\/b\/c/],
  ['shapes: [{ name: a }, { name: a }]', /duplicate name: a/],
];

for (const [text, message] of refusals)
  test(`an invalid file is rejected with a one-line reason: ${text}`, (t) => {
    const error = t.throws(() => parseNodeShapes(text), { name: 'ShapesError', message });
    t.false(error.message.includes('\n'));
  });

test('inconsistent node counts and a missing file are rejected', (t) => {
  const make = (text: string, nodes?: number) => () => assignShapes(parseNodeShapes(text), nodes);
  t.throws(make('shapes: [{ name: a }]'), { message: /--nodes is required/ });
  t.throws(make('shapes: [{ name: a, count: 3 }]', 2), { message: "--nodes is 2, but the shapes' counts add up to 3" });
  t.throws(make('shapes: [{ name: a, count: 3 }]', 4), { message: "--nodes is 4, but the shapes' counts add up to 3" });
  t.throws(make('shapes: [{ name: a, count: 9000 }, { name: b, count: 9000 }]'), {
    message: /18000 nodes, but the total must be from 1 to 10000/,
  });
  t.throws(() => loadShapedNodes('/nowhere.yaml', 1), { message: /^\/nowhere\.yaml: ENOENT/ });
});
