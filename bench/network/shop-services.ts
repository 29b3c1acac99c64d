/** Generates Services in one namespace, in the form in which agents receive them. */
import type { EndpointSliceItem, ServiceItem } from '../../schemas/messages/service-feeds.js';

export const SERVICES = 10_000;

export const addressAt = (network: string, i: number): string => `${network}.${i >> 8}.${i & 255}`;
export const key = (i: number): string => `shop/web-${i}`;
export const aService = (i: number): ServiceItem => ({
  type: 'ClusterIP',
  clusterIPs: [addressAt('10.96', i)],
  ports: [{ name: '', protocol: 'TCP', port: 80 }],
});
export const endpointSliceOf = (i: number, count: number): EndpointSliceItem => ({
  service: key(i),
  family: 'IPv4',
  ports: [{ name: '', protocol: 'TCP', port: 8_080 }],
  ends: Array.from({ length: count }, (_, end) => ({ addresses: [addressAt(`10.${200 + end}`, i)], ready: true })),
});
