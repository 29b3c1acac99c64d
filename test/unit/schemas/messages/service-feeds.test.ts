import test from 'ava';
import { endpointSliceFeed, serviceFeed } from '../../../../schemas/messages/service-feeds.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

const metadata = { namespace: 'shop', name: 'web', uid: 'u', labels: { 'kubernetes.io/service-name': 'web' } };
const service = (spec: object, status = {}) =>
  serviceFeed.project({ apiVersion: 'v1', kind: 'Service', metadata, spec, status } as unknown as KubeObject);
const slice = (more: object, labels: Record<string, string> = metadata.labels) =>
  endpointSliceFeed.project({
    metadata: { ...metadata, labels },
    addressType: 'IPv4',
    ...more,
  } as unknown as KubeObject);

test('a plain Service says its addresses and ports, and nothing that is usual', (t) => {
  const spec = {
    type: 'ClusterIP',
    clusterIPs: ['10.96.0.5'],
    ports: [{ port: 80, protocol: 'TCP', targetPort: 8080 }],
  };
  const usual = { sessionAffinity: 'None', internalTrafficPolicy: 'Cluster', externalTrafficPolicy: 'Cluster' };
  const ports = [{ name: '', protocol: 'TCP', port: 80 }];
  t.deepEqual(service({ ...spec, ...usual }), { type: 'ClusterIP', clusterIPs: ['10.96.0.5'], ports });
});

test('a headless Service and one that is only a name have no address', (t) => {
  t.deepEqual(service({ clusterIPs: ['None'] })?.clusterIPs, []);
  t.like(service({ type: 'ExternalName', externalName: 'example.com' }), {
    clusterIPs: [],
    externalName: 'example.com',
  });
});

test('an address of a load balancer that stands before the nodes is not one of theirs', (t) => {
  const ingress = [
    { ip: '192.0.2.1', ipMode: 'VIP' },
    { ip: '192.0.2.2', ipMode: 'Proxy' },
    { hostname: 'lb.example' },
  ];
  t.deepEqual(service({ type: 'LoadBalancer' }, { loadBalancer: { ingress } })?.balancerIPs, ['192.0.2.1']);
  t.is(service({ type: 'NodePort' }, { loadBalancer: { ingress } })?.balancerIPs, undefined);
});

test('an end whose slice says nothing of its state is ready', (t) => {
  const ends = slice({ ports: [{ port: 8080 }], endpoints: [{ addresses: ['10.1.0.1'] }] });
  t.deepEqual(ends, {
    service: 'shop/web',
    family: 'IPv4',
    ports: [{ name: '', protocol: 'TCP', port: 8080 }],
    ends: [{ addresses: ['10.1.0.1'], ready: true }],
  });
});

test('an end that is about to leave still says that it answers', (t) => {
  const conditions = { ready: false, serving: true, terminating: true };
  const endpoint = { addresses: ['10.1.0.1'], conditions, nodeName: 'a', hostname: 'web-0' };
  t.deepEqual(slice({ endpoints: [endpoint] })?.ends, [
    { addresses: ['10.1.0.1'], ready: false, serving: true, terminating: true, hostname: 'web-0', node: 'a' },
  ]);
});

test('a slice of domain names, or of no Service, is told to nobody', (t) => {
  t.is(slice({ addressType: 'FQDN' }), undefined);
  t.is(slice({}, {}), undefined);
});
