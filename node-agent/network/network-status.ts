/** Builds a node's response to `troupe network`: its Service rules and the relevant routes of the machine. */
import { readFile } from 'node:fs/promises';
import { ipRangeText, overlaps, parseIpRange, sizeOf } from '../../schemas/go/ip-address.js';
import { formatTime } from '../../schemas/meta/time.js';
import type { FrontendClaims } from '../../networking/services/frontend-claims.js';
import type { NodeNetworkContext } from '../../networking/services/frontends.js';
import {
  reportedFrontendsMax,
  type NetworkQuery,
  type NetworkStatus,
} from '../../networking/services/network-status.js';
import { type MachineRoute, routes6Of, routesOf } from './machine-routes.js';
import type { ServiceDriver } from './services/service-driver.js';
import { probeEndpoints } from './probe-endpoints.js';
import { isAllPorts } from '../../networking/services/all-ports.js';

export interface NetworkStatusSources extends NodeNetworkContext {
  readonly table: string;
  readonly driver: ServiceDriver;
  readonly pods: string;
  readonly services: string;
  /** The pod ranges of other machines. */
  readonly remotePodRanges: ReadonlySet<string>;
  readonly taken: readonly string[];
  readonly claims: FrontendClaims;
  readonly problem?: string | undefined;
  readonly changedMs?: number | undefined;
}

export async function getNetworkStatus(question: NetworkQuery, sources: NetworkStatusSources): Promise<NetworkStatus> {
  const { node, zone, addresses, pods, services, taken, claims, problem, changedMs, table, driver } = sources;
  const all = [...claims.all()];
  const wanted = all.filter(({ service }) => isRequested(service, question));
  const [four, six] = await Promise.all([
    readFile('/proc/net/route', 'utf8'),
    readFile('/proc/net/ipv6_route', 'utf8').catch(() => ''),
  ]);
  const routes = [...routesOf(four), ...routes6Of(six)];
  return {
    node,
    driver: driver === 'ipvs' ? 'IPVS' : 'nftables',
    rules: driver === 'ipvs' ? 'ipvsadm -Ln' : `nft list table inet ${table}`,
    zone,
    addresses,
    pods,
    services,
    ...getRouteStatus(routes, sources),
    problem,
    changedAt: changedMs === undefined ? undefined : formatTime(changedMs),
    taken,
    fronts: wanted.slice(0, reportedFrontendsMax),
    frontsInAll: all.length,
    ...(question.service && {
      tried: await probeEndpoints(wanted.flatMap(({ front }) => (isAllPorts(front) ? [] : front))),
    }),
  };
}

/** Reports the routes to Services and remote pods. The host routes of local pods are only counted. */
export function getRouteStatus(
  routes: readonly MachineRoute[],
  { pods, services, remotePodRanges }: Pick<NetworkStatusSources, 'pods' | 'services' | 'remotePodRanges'>,
): Pick<NetworkStatus, 'routes' | 'joinedPods'> {
  const [own, others] = [
    parseIpRange(pods)!,
    [services, ...remotePodRanges].flatMap((text) => parseIpRange(text) ?? []),
  ];
  const isWide = ({ range }: MachineRoute) => sizeOf(range) > 1n;
  const routed = routes.filter((route) => isWide(route) && others.some((range) => overlaps(range, route.range)));
  return {
    routes: routed.map(({ range, device }) => ({ to: ipRangeText(range), device })),
    joinedPods: routes.filter((route) => !isWide(route) && overlaps(own, route.range) && route.device !== 'lo').length,
  };
}

const isRequested = (key: string, { namespace, service }: NetworkQuery): boolean =>
  service === undefined ? namespace === undefined || key.startsWith(`${namespace}/`) : key === service;
