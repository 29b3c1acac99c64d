import test from 'ava';
import { service } from '../../../../../schemas/kinds/networking/service.js';

const metadata = { name: 'web', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' };
const made = (spec: object) => {
  const object = { metadata, spec } as any;
  service.prepareForCreate?.(object, { nowMs: 0, uuid: () => '' });
  service.applyDefaults(object);
  return object;
};
const problems = (spec: object) => service.validate(made(spec)).map(({ field, message }) => `${field}: ${message}`);

test('a Service gets the Kubernetes defaults, but no clusterIP or ipFamilies', (t) => {
  t.deepEqual(made({ ports: [{ port: 80 }] }).spec, {
    type: 'ClusterIP',
    sessionAffinity: 'None',
    internalTrafficPolicy: 'Cluster',
    ports: [{ port: 80, protocol: 'TCP', targetPort: 80 }],
  });
  t.is(made({ type: 'NodePort', ports: [{ port: 80 }] }).spec.externalTrafficPolicy, 'Cluster');
});

test('defaulting is idempotent', (t) => {
  const once = made({ type: 'LoadBalancer', clusterIP: '10.0.0.1', ports: [{ port: 80, targetPort: 'http' }] });
  const frozen = JSON.stringify(once);
  service.applyDefaults(once);
  t.is(JSON.stringify(once), frozen);
});

test('valid headless, ExternalName and ClusterIP Services have no errors', (t) => {
  t.deepEqual(problems({ clusterIP: 'None' }), []);
  t.deepEqual(problems({ type: 'ExternalName', externalName: 'example.com.' }), []);
  t.deepEqual(problems({ clusterIP: '10.96.0.10', selector: { app: 'web' }, ports: [{ port: 80 }] }), []);
});

test('fields of another Service type are rejected, and ignored fields cause warnings', (t) => {
  t.deepEqual(
    problems({
      ports: [{ port: 80 }],
      loadBalancerClass: 'a/b',
      healthCheckNodePort: 30_000,
      trafficDistribution: 'Far',
    }),
    [
      "spec.loadBalancerClass: Forbidden: may only be used when `type` is 'LoadBalancer'",
      "spec.healthCheckNodePort: Invalid value: 30000: may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'",
      'spec.trafficDistribution: Unsupported value: "Far": supported values: "PreferClose", "PreferSameZone", "PreferSameNode"',
    ],
  );
  t.deepEqual(problems({ clusterIP: 'None', type: 'NodePort', ports: [{ port: 80 }] }), [
    'spec.clusterIPs[0]: Invalid value: "None": may not be set to \'None\' for NodePort services',
  ]);
  t.deepEqual(problems({ ports: [{ port: 80 }], externalIPs: ['127.0.0.1', '010.0.0.1'] }), [
    'spec.externalIPs[0]: Invalid value: "127.0.0.1": may not be in the loopback range (127.0.0.0/8, ::1/128)',
    'spec.externalIPs[1]: Invalid value: "010.0.0.1": must not have leading 0s',
  ]);
  const ignored = made({ clusterIP: 'None', sessionAffinity: 'ClientIP', externalName: 'x', externalIPs: ['1.1.1.1'] });
  t.deepEqual(service.warningsOf?.(ignored), [
    'spec.externalIPs is ignored for headless services',
    'spec.SessionAffinity is ignored for headless services',
    'spec.externalName is ignored when spec.type is not "ExternalName"',
  ]);
});

test('clusterIPs, ipFamilies and ipFamilyPolicy must be consistent', (t) => {
  const ports = [{ port: 80 }];
  t.deepEqual(problems({ ports, clusterIPs: ['10.0.0.1', '10.0.0.2'], clusterIP: '10.0.0.1' }), [
    'spec.clusterIPs: Invalid value: ["10.0.0.1","10.0.0.2"]: may specify no more than one IP for each IP family',
  ]);
  t.deepEqual(problems({ ports, clusterIP: '10.0.0.1', ipFamilies: ['IPv6'] }), [
    'spec.clusterIPs[0]: Invalid value: "10.0.0.1": expected an IPv6 value as indicated by `ipFamilies[0]`',
  ]);
  t.deepEqual(problems({ ports, clusterIPs: ['10.0.0.1'] }), [
    'spec.clusterIPs: Invalid value: ["10.0.0.1"]: must be empty when `clusterIP` is not specified',
  ]);
  const both = made({
    ports,
    clusterIP: '10.0.0.1',
    clusterIPs: ['10.0.0.1', 'fd00::1'],
    ipFamilies: ['IPv4', 'IPv6'],
  });
  const one = made({ ports, clusterIP: '10.0.0.1', ipFamilies: ['IPv4'], ipFamilyPolicy: 'PreferDualStack' });
  t.deepEqual(
    service.validateUpdate?.(one, both).map(({ message }) => message),
    [
      'Invalid value: "PreferDualStack": must be set to \'SingleStack\' when releasing the secondary clusterIP',
      'Invalid value: "PreferDualStack": must be set to \'SingleStack\' when releasing the secondary ipFamily',
    ],
  );
});

test('the ip, ipMode and hostname in a load balancer status are validated', (t) => {
  const balancer = made({ type: 'LoadBalancer', ports: [{ port: 80 }] });
  balancer.status = {
    loadBalancer: { ingress: [{ ip: '1.2.3.4', ipMode: 'Odd' }, { hostname: '1.2.3.4' }, { ip: 'x' }] },
  };
  t.deepEqual(
    service.validateStatusUpdate?.(balancer, balancer).map(({ field, message }) => `${field}: ${message}`),
    [
      'status.loadBalancer.ingress[0].ipMode: Unsupported value: "Odd": supported values: "Proxy", "VIP"',
      'status.loadBalancer.ingress[1].hostname: Invalid value: "1.2.3.4": must be a DNS name, not an IP address',
      'status.loadBalancer.ingress[2].ip: Invalid value: "x": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)',
      'status.loadBalancer.ingress[2].ipMode: Required value: must be specified when `ip` is set',
    ],
  );
});

test('each invalid field of a Service is reported', (t) => {
  t.deepEqual(problems({}), ['spec.ports: Required value']);
  t.deepEqual(problems({ ports: [{ port: 80 }, { port: 81, name: 'b', protocol: 'ICMP' }] }), [
    'spec.ports[0].name: Required value',
    'spec.ports[1].protocol: Unsupported value: "ICMP": supported values: "SCTP", "TCP", "UDP"',
  ]);
  t.deepEqual(problems({ ports: [{ port: 0, targetPort: 70_000 }] }), [
    'spec.ports[0].port: Invalid value: 0: must be between 1 and 65535, inclusive',
    'spec.ports[0].targetPort: Invalid value: 70000: must be between 1 and 65535, inclusive',
  ]);
  t.deepEqual(problems({ ports: [{ port: 80, nodePort: 30_000 }] }), [
    "spec.ports[0].nodePort: Forbidden: may not be used when `type` is 'ClusterIP'",
  ]);
  t.deepEqual(problems({ type: 'Cloud', ports: [{ port: 80 }] }), [
    'spec.type: Unsupported value: "Cloud": supported values: "ClusterIP", "ExternalName", "LoadBalancer", "NodePort"',
  ]);
  t.deepEqual(problems({ clusterIP: '10.0.0.999', ports: [{ port: 80 }] }), [
    'spec.clusterIPs[0]: Invalid value: "10.0.0.999": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)',
  ]);
});

test('an update keeps the allocated clusterIP and node ports, and drops what the new type does not use', (t) => {
  const ports = [{ port: 80, nodePort: 30_080 }];
  const previous = made({ type: 'NodePort', clusterIP: '10.0.0.1', ports });
  const replaced = { metadata, spec: { type: 'NodePort', ports: [{ port: 80 }] } } as any;
  service.prepareForUpdate?.(replaced, previous);
  service.applyDefaults(replaced);
  t.is(replaced.spec.clusterIP, '10.0.0.1');
  t.is(replaced.spec.ports[0].nodePort, 30_080);
  const inside = { metadata, spec: { ...previous.spec, type: 'ClusterIP' } } as any;
  service.prepareForUpdate?.(inside, previous);
  t.deepEqual(service.validate(inside), []);
  t.is(previous.spec.ports[0].nodePort, 30_080);
});

test('clusterIP is immutable once set', (t) => {
  const previous = made({ clusterIP: '10.0.0.1', ports: [{ port: 80 }] });
  const next = made({ clusterIP: '10.0.0.2', ports: [{ port: 80 }] });
  t.is(service.validateUpdate?.(next, previous)[0]?.field, 'spec.clusterIPs[0]');
});

test('the table columns match kubectl get services -o wide', (t) => {
  const nowMs = Date.parse('2026-01-01T00:05:00Z');
  const object = made({
    clusterIP: '10.0.0.1',
    type: 'NodePort',
    selector: { b: '1', a: '2' },
    ports: [{ port: 80, nodePort: 30_080 }],
  });
  t.deepEqual(service.cells(object, nowMs), ['web', 'NodePort', '10.0.0.1', '<none>', '80:30080/TCP', '5m', 'a=2,b=1']);
  const balanced = made({ type: 'LoadBalancer', ports: [{ port: 80 }] });
  t.deepEqual(service.cells(balanced, nowMs).slice(2, 5), ['<none>', '<pending>', '80/TCP']);
});
