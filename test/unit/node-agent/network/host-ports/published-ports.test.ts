import test from 'ava';
import { publishedPortsOf } from '../../../../../node-agent/network/host-ports/published-ports.js';
import type { ServiceItem } from '../../../../../schemas/messages/service-feeds.js';

const aBalancer = (clusterIP: string, port: number, more: Partial<ServiceItem> = {}): ServiceItem => ({
  type: 'LoadBalancer',
  clusterIPs: [clusterIP],
  ports: [
    { name: 'tcp', protocol: 'TCP', port },
    { name: 'udp', protocol: 'UDP', port: 53 },
  ],
  isPublished: true,
  ...more,
});

test('localhost leads to the Service that has the port on the network, and spares the ingress proxy', (t) => {
  const services = [
    aBalancer('10.96.0.2', 8080, { nodeIPs: ['192.0.2.1'] }),
    aBalancer('10.96.0.3', 8080),
    aBalancer('10.96.0.4', 80),
    aBalancer('10.96.0.5', 9000, { sourceRanges: ['192.0.2.0/24'] }),
    aBalancer('10.96.0.6', 9001, { isPublished: undefined }),
  ];
  const targetsOf = (hasProxy: boolean) =>
    Object.fromEntries(publishedPortsOf(services, hasProxy).map(({ hostPort, host }) => [hostPort, host]));
  t.deepEqual(targetsOf(false), { 80: '10.96.0.4', 8080: '10.96.0.2' });
  t.deepEqual(targetsOf(true), { 8080: '10.96.0.2' });
});
