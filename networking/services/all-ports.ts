/** The frontend of a cluster IP that is forwarded on every port and protocol (schemas/stacks/service-address.ts). */
import type { EndpointItem, EndpointSliceItem } from '../../schemas/messages/service-feeds.js';
import type { Frontend } from './frontends.js';

/** The port of such a frontend and of its endpoints. Its protocol has no meaning. */
const ANY_PORT = 0;

export const isAllPorts = ({ port }: Pick<Frontend, 'port'>): boolean => port === ANY_PORT;

/** Lower is better. As in Docker an unhealthy container is reachable, but only while there is no healthy one. */
const rankOf = ({ ready, serving = ready, terminating }: EndpointItem): number =>
  (serving ? 0 : 2) + (terminating ? 1 : 0);

export function allPortsFrontend(address: string, slices: readonly EndpointSliceItem[]): Frontend {
  const family = address.includes(':') ? 'IPv6' : 'IPv4';
  const published = slices
    .flatMap((slice) => (slice.family === family ? slice.ends : []))
    .filter(({ ready, addresses: [first] }) => ready && first && !first.startsWith('127.') && first !== '::1');
  const byRank = Map.groupBy(published, rankOf);
  const best = new Set(byRank.get(Math.min(...byRank.keys()))?.map(({ addresses }) => addresses[0]!));
  const ends = [...best].map((one) => ({ address: one, port: ANY_PORT }));
  return { kind: 'clusterIP', address, protocol: 'TCP', port: ANY_PORT, ends, whenEmpty: 'refuse' };
}
