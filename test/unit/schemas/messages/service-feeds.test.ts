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

test('the feed has the addresses and ports of a Service, and omits default values', (t) => {
  const spec = {
    type: 'ClusterIP',
    clusterIPs: ['10.96.0.5'],
    ports: [{ port: 80, protocol: 'TCP', targetPort: 8080 }],
  };
  const usual = { sessionAffinity: 'None', internalTrafficPolicy: 'Cluster', externalTrafficPolicy: 'Cluster' };
  const ports = [{ name: '', protocol: 'TCP', port: 80 }];
  t.deepEqual(service({ ...spec, ...usual }), { type: 'ClusterIP', clusterIPs: ['10.96.0.5'], ports });
});

test('headless and ExternalName Services have no cluster IPs', (t) => {
  t.deepEqual(service({ clusterIPs: ['None'] })?.clusterIPs, []);
  t.like(service({ type: 'ExternalName', externalName: 'example.com' }), {
    clusterIPs: [],
    externalName: 'example.com',
  });
});

test('only VIP-mode addresses of a LoadBalancer Service are in balancerIPs', (t) => {
  const ingress = [
    { ip: '192.0.2.1', ipMode: 'VIP' },
    { ip: '192.0.2.2', ipMode: 'Proxy' },
    { hostname: 'lb.example' },
  ];
  t.deepEqual(service({ type: 'LoadBalancer' }, { loadBalancer: { ingress } })?.balancerIPs, ['192.0.2.1']);
  t.is(service({ type: 'NodePort' }, { loadBalancer: { ingress } })?.balancerIPs, undefined);
});

test('an endpoint without conditions is ready', (t) => {
  const ends = slice({ ports: [{ port: 8080 }], endpoints: [{ addresses: ['10.1.0.1'] }] });
  t.deepEqual(ends, {
    service: 'shop/web',
    family: 'IPv4',
    ports: [{ name: '', protocol: 'TCP', port: 8080 }],
    ends: [{ addresses: ['10.1.0.1'], ready: true }],
  });
});

test('a terminating endpoint keeps its serving condition', (t) => {
  const conditions = { ready: false, serving: true, terminating: true };
  const endpoint = { addresses: ['10.1.0.1'], conditions, nodeName: 'a', hostname: 'web-0' };
  t.deepEqual(slice({ endpoints: [endpoint] })?.ends, [
    { addresses: ['10.1.0.1'], ready: false, serving: true, terminating: true, hostname: 'web-0', node: 'a' },
  ]);
});

test('an FQDN EndpointSlice, or one without a Service, is left out of the feed', (t) => {
  t.is(slice({ addressType: 'FQDN' }), undefined);
  t.is(slice({}, {}), undefined);
});
