import test from 'ava';
import { endpointSlice } from '../../../../../schemas/kinds/networking/endpoint-slice.js';
import { endpoints } from '../../../../../schemas/kinds/networking/endpoints.js';
import { ingress } from '../../../../../schemas/kinds/networking/ingress.js';
import { ingressClass } from '../../../../../schemas/kinds/networking/ingress-class.js';
import { ipAddress } from '../../../../../schemas/kinds/networking/ip-address.js';
import type { KindDefinition } from '../../../../../schemas/kinds/kind.js';
import { networkPolicy } from '../../../../../schemas/kinds/networking/network-policy.js';
import { runtimeClass } from '../../../../../schemas/kinds/core/runtime-class.js';
import { serviceCidr, withSecondRange } from '../../../../../schemas/kinds/networking/service-cidr.js';
import type { FieldError } from '../../../../../schemas/errors.js';

const texts = (errors: readonly FieldError[] = []) => errors.map(({ field, message }) => `${field}: ${message}`);

function made(kind: KindDefinition<object>, fields: object, name = 'x'): any {
  const metadata = { name, ...(kind.namespaced ? { namespace: 'default' } : {}) };
  const object = { metadata, ...structuredClone(fields) };
  kind.prepareForCreate?.(object, { nowMs: 0, uuid: () => '' });
  kind.applyDefaults(object);
  return object;
}

function problems(kind: KindDefinition<object>, fields: object, name?: string): string[] {
  const object = made(kind, fields, name);
  return texts([...kind.validate(object), ...(kind.validateCreate?.(object) ?? [])]);
}

const backend = { service: { name: 'web', port: { number: 80 } } };
const withPath = (path: object) => ({ spec: { rules: [{ http: { paths: [{ backend, ...path }] } }] } });

test('an Ingress needs rules or a default backend, with valid paths, ports and TLS hosts', (t) => {
  t.deepEqual(problems(ingress, withPath({ path: '/', pathType: 'Prefix' })), []);
  t.deepEqual(problems(ingress, {}), [
    'spec: Invalid value: null: either `defaultBackend` or `rules` must be specified',
  ]);
  t.deepEqual(problems(ingress, withPath({ path: 'a//b/..', pathType: 'Exact' })), [
    'spec.rules[0].http.paths[0].path: Invalid value: "a//b/..": must be an absolute path',
    'spec.rules[0].http.paths[0].path: Invalid value: "a//b/..": must not contain \'//\'',
    'spec.rules[0].http.paths[0].path: Invalid value: "a//b/..": cannot end with \'/..\'',
  ]);
  t.deepEqual(problems(ingress, withPath({ path: '/' })), [
    'spec.rules[0].http.paths[0].pathType: Required value: pathType must be specified',
  ]);
  t.deepEqual(
    problems(ingress, { spec: { defaultBackend: { service: { name: 'web' } }, tls: [{ hosts: ['*.*.x'] }] } }),
    [
      'spec.defaultBackend: Required value: port name or number is required',
      "spec.tls[0].hosts[0]: Invalid value: \"*.*.x\": a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used for validation is '\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
    ],
  );
});

test('kubectl get ingress shows the first three hosts and the number of remaining rules', (t) => {
  const rules = ['a', 'b', 'c', 'd', 'e'].map((host) => ({ host }));
  const object = made(ingress, { spec: { rules, ingressClassName: 'nginx', tls: [{}] } });
  object.status = { loadBalancer: { ingress: [{ ip: '9.9.9.9' }, { hostname: 'lb' }] } };
  t.deepEqual(ingress.cells(object, 0).slice(1, 5), ['nginx', 'a,b,c + 2 more...', '9.9.9.9,lb', '80, 443']);
  t.deepEqual(ingress.cells(made(ingress, { spec: {} }), 0).slice(1, 5), ['<none>', '*', '', '80']);
});

test('the ingress.class annotation must match ingressClassName, and warns on create only', (t) => {
  const object = made(ingress, withPath({ path: '/', pathType: 'Prefix' }));
  object.metadata.annotations = { 'kubernetes.io/ingress.class': 'nginx' };
  t.deepEqual(ingress.warningsOf?.(object), [
    'annotation "kubernetes.io/ingress.class" is deprecated, please use \'spec.ingressClassName\' instead',
  ]);
  t.deepEqual(ingress.warningsOf?.(object, object), []);
  object.spec.ingressClassName = 'other';
  t.deepEqual(texts(ingress.validateCreate?.(object)), [
    'annotations.kubernetes.io/ingress.class: Invalid value: "nginx": must match `ingressClassName` when both are specified',
  ]);
});

test('an IngressClass has an immutable controller, and namespace-scoped parameters need a namespace', (t) => {
  const parameters = { kind: 'Config', name: 'c', apiGroup: 'acme.io' };
  t.deepEqual(problems(ingressClass, { spec: { controller: 'acme.io/foo', parameters } }), []);
  t.deepEqual(
    problems(ingressClass, { spec: { controller: 'acme', parameters: { ...parameters, scope: 'Namespace' } } }),
    [
      'spec.controller: Invalid value: "acme": must be a domain-prefixed path (such as "acme.io/foo")',
      "spec.parameters.namespace: Required value: `parameters.scope` is set to 'Namespace'",
    ],
  );
  const [before, after] = ['a.io/x', 'a.io/y'].map((controller) =>
    made(ingressClass, { spec: { controller, parameters } }),
  );
  t.deepEqual(texts(ingressClass.validateUpdate?.(after, before)), [
    'spec.controller: Invalid value: "a.io/y": field is immutable',
  ]);
  before.metadata.annotations = { 'ingressclass.kubernetes.io/is-default-class': 'true' };
  t.deepEqual(ingressClass.cells(before, 0).slice(0, 3), ['x (default)', 'a.io/x', 'Config.acme.io/c']);
});

test('policyTypes defaults to Ingress, plus Egress if the NetworkPolicy has egress rules', (t) => {
  t.deepEqual(made(networkPolicy, { spec: { podSelector: {} } }).spec.policyTypes, ['Ingress']);
  const egress = [{ ports: [{ port: 53 }] }];
  const { spec } = made(networkPolicy, { spec: { podSelector: {}, egress } });
  t.deepEqual(spec.policyTypes, ['Ingress', 'Egress']);
  t.is(spec.egress[0].ports[0].protocol, 'TCP');
});

test('each invalid peer and port of a NetworkPolicy is reported', (t) => {
  const ingressRules = [
    {
      ports: [{ port: 80, endPort: 79 }, { port: 'http', endPort: 90 }, { endPort: 1 }],
      from: [{}, { podSelector: {}, ipBlock: { cidr: '10.0.0.0/8', except: ['10.0.0.0/8', '11.0.0.0/16'] } }],
    },
  ];
  t.deepEqual(problems(networkPolicy, { spec: { podSelector: {}, ingress: ingressRules, policyTypes: ['In'] } }), [
    'spec.ingress[0].ports[0].endPort: Invalid value: 79: must be greater than or equal to `port`',
    'spec.ingress[0].ports[1].endPort: Invalid value: 90: may not be specified when `port` is non-numeric',
    'spec.ingress[0].ports[2].endPort: Invalid value: 1: may not be specified when `port` is not specified',
    'spec.ingress[0].from[0]: Required value: must specify a peer',
    'spec.ingress[0].from[1].ipBlock.except[0]: Invalid value: "10.0.0.0/8": must be a strict subset of `cidr`',
    'spec.ingress[0].from[1].ipBlock.except[1]: Invalid value: "11.0.0.0/16": must be a strict subset of `cidr`',
    'spec.ingress[0].from[1]: Forbidden: may not specify both ipBlock and another peer',
    'spec.policyTypes[0]: Unsupported value: "In": supported values: "Ingress", "Egress"',
  ]);
});

test('an IPAddress needs a canonical address as its name, and a parentRef', (t) => {
  const parentRef = { resource: 'services', namespace: 'default', name: 'web' };
  t.deepEqual(problems(ipAddress, { spec: { parentRef } }, '10.0.0.1'), []);
  t.deepEqual(problems(ipAddress, {}, 'FD00::1'), [
    'metadata.name: Invalid value: "FD00::1": must be in canonical form ("fd00::1")',
    'spec.parentRef: Required value',
  ]);
  t.is(ipAddress.cells(made(ipAddress, { spec: { parentRef } }), 0)[1], 'services/default/web');
});

test('a ServiceCIDR may gain a second IP family but is otherwise immutable', (t) => {
  const of = (...cidrs: string[]) => made(serviceCidr, { spec: { cidrs } });
  t.deepEqual(texts(serviceCidr.validateCreate?.(of('10.0.0.0/8', '11.0.0.0/8'))), [
    'spec.cidrs: Invalid value: ["10.0.0.0/8","11.0.0.0/8"]: may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64',
  ]);
  t.deepEqual(texts(serviceCidr.validateCreate?.(of())), ['spec.cidrs: Required value: at least one CIDR required']);
  t.deepEqual(serviceCidr.validateUpdate?.(of('10.0.0.0/8', 'fd00::/64'), of('10.0.0.0/8')), []);
  t.deepEqual(texts(serviceCidr.validateUpdate?.(of('11.0.0.0/8'), of('10.0.0.0/8'))), [
    'spec.cidrs[0]: Invalid value: "11.0.0.0/8": field is immutable',
  ]);
});

test('a second IP family is added on startup only to the default ServiceCIDR, if it has none', (t) => {
  const of = (name: string, ...cidrs: string[]) => ({
    kind: 'ServiceCIDR',
    ...made(serviceCidr, { spec: { cidrs } }, name),
  });
  const [both, four] = [of('kubernetes', '10.0.0.0/8', 'fd00::/64'), of('kubernetes', '10.0.0.0/8')];
  t.deepEqual(withSecondRange(four, both)['spec'], both.spec);
  for (const [existing, expected] of [
    [both, four],
    [both, of('kubernetes', '10.0.0.0/8', 'fd01::/64')],
    [of('other', '11.0.0.0/8'), both],
  ] as const)
    t.is(withSecondRange(existing, expected), existing);
});

test('Endpoints and EndpointSlices must have valid, routable addresses and named ports', (t) => {
  const subsets = [{ addresses: [{ ip: '127.0.0.1' }], ports: [{ port: 1 }, { port: 2, name: 'b' }] }, {}];
  t.deepEqual(problems(endpoints, { subsets }), [
    'subsets[0].addresses[0].ip: Invalid value: "127.0.0.1": may not be in the loopback range (127.0.0.0/8, ::1/128)',
    'subsets[0].ports[0].name: Required value',
    'subsets[1]: Required value: must specify `addresses` or `notReadyAddresses`',
  ]);
  const slice = { addressType: 'IPv6', endpoints: [{ addresses: ['FD00::1'] }, { addresses: [] }], ports: [{}, {}] };
  t.deepEqual(problems(endpointSlice, slice), [
    'ports[1].name: Duplicate value: ""',
    'endpoints[0].addresses[0]: Invalid value: "FD00::1": must be in canonical form ("fd00::1")',
    'endpoints[1].addresses: Required value',
  ]);
  t.deepEqual(problems(endpointSlice, { addressType: 'FQDN', endpoints: [{ addresses: ['web'] }] }), [
    'endpoints[0].addresses[0]: Invalid value: "web": should be a domain with at least two segments separated by dots',
  ]);
  const four = ['1', '2', '3', '4'].map((last) => ({ ip: `10.0.0.${last}` }));
  const shown = endpoints.cells(made(endpoints, { subsets: [{ addresses: four, ports: [{ port: 80 }] }] }), 0)[1];
  t.is(shown, '10.0.0.1:80,10.0.0.2:80,10.0.0.3:80 + 1 more...');
});

test('the handler of a RuntimeClass is immutable, and deprecated node labels cause a warning', (t) => {
  const scheduling = { nodeSelector: { 'beta.kubernetes.io/os': 'linux' }, tolerations: [{ key: 'a' }, { key: 'a' }] };
  t.deepEqual(problems(runtimeClass, { handler: 'Kata', scheduling }).slice(1), [
    'scheduling.tolerations[1]: Duplicate value: {"key":"a"}',
  ]);
  t.deepEqual(runtimeClass.warningsOf?.({ scheduling }), [
    'scheduling.nodeSelector: deprecated since v1.14; use "kubernetes.io/os" instead',
  ]);
  t.deepEqual(texts(runtimeClass.validateUpdate?.({ handler: 'a' }, { handler: 'b' })), [
    'handler: Invalid value: "a": field is immutable',
  ]);
});
