/** Service fixtures for the DNS tests. */
import type { ClusterRecords, NamedService } from '../../../../node-agent/dns/cluster-records.js';

const http = { name: 'http', protocol: 'TCP', port: 80 };
const metrics = { name: 'metrics', protocol: 'UDP', port: 9_000 };
const podHttp = { ...http, port: 8_080 };

export const services: readonly NamedService[] = [
  {
    namespace: 'shop',
    name: 'web',
    addresses: ['10.96.0.20', 'fd00::20'],
    ports: [http, metrics],
    endpoints: [{ address: '10.200.1.5', ports: [podHttp] }],
  },
  {
    namespace: 'shop',
    name: 'db',
    addresses: [],
    ports: [http],
    endpoints: [
      { address: '10.200.1.6', hostname: 'db-0', ports: [podHttp] },
      { address: '10.200.2.6', hostname: 'db-1', ports: [podHttp] },
      { address: '10.200.2.7', ports: [] },
    ],
  },
  { namespace: 'shop', name: 'empty', addresses: [], ports: [http], endpoints: [] },
  { namespace: 'shop', name: 'old', addresses: ['10.96.0.30'], ports: [http], endpoints: [] },
  { namespace: 'shop', name: 'mail', addresses: [], ports: [], endpoints: [], externalName: 'mail.example.com' },
  {
    namespace: 'shop',
    name: 'inner',
    addresses: [],
    ports: [],
    endpoints: [],
    externalName: 'web.shop.svc.cluster.local',
  },
  {
    namespace: 'shop',
    name: 'circle',
    addresses: [],
    ports: [],
    endpoints: [],
    externalName: 'circle.shop.svc.cluster.local',
  },
];

export function recordsOf(some: readonly NamedService[] = services): ClusterRecords {
  return {
    serial: 7,
    service: (namespace, name) => some.find((one) => one.namespace === namespace && one.name === name),
    hasNamespace: (name) => name === 'bare' || some.some(({ namespace }) => namespace === name),
    withAddress: (address) =>
      some.filter(({ addresses, endpoints }) =>
        [...addresses, ...endpoints.map((end) => end.address)].includes(address),
      ),
  };
}
