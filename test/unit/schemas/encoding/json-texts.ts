/** Generates JSON that no encoder would write but that clients may send: a pod with random modifications. */
import { fc } from '../../../harness/fast-check.js';

/** An object may have duplicate keys. A string is literal JSON text. */
type Node = { pairs: [key: string, value: Node][] } | { items: Node[] } | string;

const strings = [
  '""',
  '"a"',
  '"é😀"',
  '"\\u0022\\\\"',
  '"\\""',
  '"\\\\\\"\\n\\u00e9:\\":1"',
  `"${'{\\"k\\": [1]}'.repeat(9)}"`,
  `"${'x'.repeat(70)}"`,
];
const numbers = [
  '0',
  '-0',
  '7',
  '1.0',
  '1e5',
  '1e-7',
  '2147483648',
  '9007199254740993',
  '12345678901234567890',
  '1e400',
];
const scalars = fc.constantFrom(
  'null',
  'true',
  'false',
  '"2026-01-01T01:00:00+01:00"',
  '"1024Mi"',
  ...strings,
  ...numbers,
);
const known = ['name', 'labels', 'metadata', 'spec', 'containers', 'env', 'limits', 'creationTimestamp', 'priority'];
const keys = fc.constantFrom('x', '__proto__', '0', '', '\\"', '\\u006eame', 'app.kubernetes.io/name', ...known);

const { node: nodes } = fc.letrec<{ node: Node }>((tie) => ({
  node: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    scalars,
    fc.array(fc.tuple(keys, tie('node')), { maxLength: 3 }).map((pairs) => ({ pairs })),
    fc.array(tie('node'), { maxLength: 3 }).map((items) => ({ items })),
  ),
}));

const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name: 'a',
    namespace: 'default',
    labels: { app: 'a:b', tier: '' },
    creationTimestamp: null,
    finalizers: [],
  },
  spec: {
    priority: 0,
    hostNetwork: false,
    nodeName: '',
    overhead: { cpu: '0.5', memory: 1024 },
    containers: [
      { name: 'c', image: 'i"j', args: ['\\', ''], env: [{ name: 'A', value: '{"a":1}' }, null] },
      { name: 'd', ports: [{ containerPort: 80 }], resources: { limits: { cpu: '100m' } } },
    ],
    volumes: [{ name: 'v', configMap: { name: 'm', defaultMode: 420 } }],
    tolerations: [{ tolerationSeconds: 30 }],
  },
  status: {},
};

interface Change {
  /** Index of the tree node to change, modulo the number of nodes. */
  at: number;
  how: 'replace' | 'add' | 'repeat';
  key: string;
  value: Node;
}

const changes = fc.record<Change>({
  at: fc.nat(),
  how: fc.constantFrom('replace', 'add', 'repeat'),
  key: keys,
  value: nodes,
});

/** Generates modified pods as JSON text. `last` is appended as the last key-value pair. */
export const podTexts = (last: string): fc.Arbitrary<string> =>
  fc
    .tuple(fc.array(changes, { maxLength: 3 }), fc.constantFrom('', ' ', '\n\t'))
    .map(([made, space]) => textOf(changed(nodeOf(pod), made), space).replace(/\}$/, `,${last}}`));

function nodeOf(value: unknown): Node {
  if (Array.isArray(value)) return { items: value.map(nodeOf) };
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  return { pairs: Object.entries(value).map(([key, inner]) => [key, nodeOf(inner)]) };
}

function changed(root: Node, made: readonly Change[]): Node {
  for (const { at, how, key, value } of made) {
    const all = innerNodes(root);
    const node = all[at % all.length]!;
    if ('items' in node) {
      if (how === 'replace' && node.items.length) node.items[at % node.items.length] = value;
      else node.items.push(value);
    } else if (how === 'add' || node.pairs.length === 0) node.pairs.push([key, value]);
    else {
      const pair = node.pairs[at % node.pairs.length]!;
      if (how === 'replace') pair[1] = value;
      else node.pairs.push([pair[0], value]);
    }
  }
  return root;
}

/** All object and array nodes, starting with the root. */
function innerNodes(node: Node): Exclude<Node, string>[] {
  if (typeof node === 'string') return [];
  const inner = 'items' in node ? node.items : node.pairs.map(([, value]) => value);
  return [node, ...inner.flatMap(innerNodes)];
}

function textOf(node: Node, space: string): string {
  if (typeof node === 'string') return node;
  if ('items' in node) return `[${node.items.map((item) => textOf(item, space)).join(`,${space}`)}]`;
  return `{${space}${node.pairs.map(([key, value]) => `"${key}"${space}:${space}${textOf(value, space)}`).join(`${space},`)}}`;
}
