/** Tests how a NetworkPolicy compiles to the allow rules that nodes load. */
import test from 'ava';
import { rangesOf } from '../../../../networking/policies/address-ranges.js';
import { type NetworkPolicy, compilePolicy } from '../../../../networking/policies/compile-policy.js';
import { setName } from '../../../../networking/policies/set-name.js';

type Spec = NonNullable<NetworkPolicy['spec']>;

const compiled = (spec: Omit<Spec, 'podSelector'>) => {
  const metadata = { name: 'p', namespace: 'shop' } as NetworkPolicy['metadata'];
  const policy = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata,
    spec: { podSelector: {}, ...spec },
  };
  const { in: into, out, sets } = compilePolicy(policy as NetworkPolicy, setName);
  // Set names are derived from their contents, so replace each name with the contents.
  const names = [...sets].map(([name, set]) => [name, JSON.stringify(set)] as const);
  const readable = names.reduce(
    (text, [name, set]) => text.replaceAll(`"${name}"`, set),
    JSON.stringify({ in: into, out }),
  );
  return JSON.parse(readable) as unknown;
};

const tcp = (...ranges: string[]) => ({ ports: { protocol: 'TCP', ranges } });

const cases: readonly [title: string, spec: Omit<Spec, 'podSelector'>, passages: object][] = [
  ['a policy without rules denies all ingress and allows all egress', {}, { in: [] }],
  ['a rule without peers or ports allows all ingress', { ingress: [{}] }, { in: [{}] }],
  ['egress rules make a policy apply to both directions', { egress: [{}] }, { in: [], out: [{}] }],
  [
    'rules for a direction missing from policyTypes are ignored',
    { policyTypes: ['Egress'], ingress: [{}] },
    { out: [] },
  ],
  [
    'a podSelector matches in the policy namespace unless a namespaceSelector is set',
    {
      ingress: [
        {
          from: [
            { podSelector: { matchLabels: { a: 'b' } } },
            { namespaceSelector: {} },
            { namespaceSelector: {}, podSelector: { matchLabels: { a: 'b' } } },
          ],
        },
      ],
    },
    {
      in: [
        { pods: { namespace: 'shop', pods: { matchLabels: { a: 'b' } } } },
        { pods: { namespaces: {} } },
        { pods: { namespaces: {}, pods: { matchLabels: { a: 'b' } } } },
      ],
    },
  ],
  [
    'ports are grouped by protocol, and adjacent or overlapping ranges are merged',
    { ingress: [{ ports: [{ port: 80 }, { port: 90, endPort: 99 }, { port: 81 }, { port: 95, endPort: 120 }] }] },
    { in: [tcp('80-81', '90-120')] },
  ],
  [
    'a protocol without a port means all of its ports',
    { ingress: [{ ports: [{ protocol: 'UDP' }, { port: 53, protocol: 'UDP' }] }] },
    { in: [{ ports: { protocol: 'UDP', ranges: ['0-65535'] } }] },
  ],
  [
    'a named ingress port resolves on the pods that the policy selects',
    { ingress: [{ from: [{ ipBlock: { cidr: '10.0.0.0/30' } }], ports: [{ port: 'http' }] }] },
    {
      in: [
        {
          ranges: ['10.0.0.0-10.0.0.3'],
          ends: { namespace: 'shop', pods: {}, port: { name: 'http', protocol: 'TCP' } },
        },
      ],
    },
  ],
  [
    'a named egress port resolves on the destination pods',
    {
      policyTypes: ['Egress'],
      egress: [{ to: [{ podSelector: {} }, { ipBlock: { cidr: '10.0.0.9/32' } }], ports: [{ port: 'http' }] }],
    },
    {
      out: [
        { ends: { namespace: 'shop', pods: {}, port: { name: 'http', protocol: 'TCP' } } },
        { ranges: ['10.0.0.9-10.0.0.9'], ends: { port: { name: 'http', protocol: 'TCP' } } },
      ],
    },
  ],
];

for (const [title, spec, passages] of cases) test(title, (t) => t.deepEqual(compiled(spec), passages));

test('an except list applies only to its own ipBlock', (t) => {
  t.deepEqual(rangesOf([{ cidr: '10.0.0.0/24', except: ['10.0.0.0/26', '10.0.0.128/32'] }]), [
    '10.0.0.64-10.0.0.127',
    '10.0.0.129-10.0.0.255',
  ]);
  t.deepEqual(
    rangesOf([{ cidr: '10.0.0.0/24', except: ['10.0.0.0/25'] }, { cidr: '10.0.0.8/29' }, { cidr: 'fd00::/126' }]),
    ['10.0.0.8-10.0.0.15', '10.0.0.128-10.0.0.255', 'fd00::-fd00::3'],
  );
});

test('a policy that needs millions of rules isolates its pods and allows nothing', (t) => {
  const ports = Array.from({ length: 3_000 }, (_, i) => ({ port: `p${i}` }));
  const from = ports.map(({ port }) => ({ podSelector: { matchLabels: { port } } }));
  t.deepEqual(compiled({ ingress: [{ from, ports }] }), { in: [] });
});

test('a block with tens of thousands of exceptions in any order is compiled', (t) => {
  const except = Array.from({ length: 30_000 }, (_, i) => `10.${i % 256}.${i >> 8}.1/32`);
  const ranges = rangesOf([{ cidr: '10.0.0.0/8', except }]);
  t.deepEqual([ranges.length, ranges[1]], [30_001, '10.0.0.2-10.0.1.0']);
});
