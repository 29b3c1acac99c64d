/** Chooses the nodes that a node watches, and where it reaches them. Pure. */
import { hash } from 'node:crypto';
import { gatewayOf, lastPodAddressOf } from '../../networking/services/pod-gateway.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import type { PodRangeItem } from '../../schemas/messages/pod-ranges-feed.js';
import {
  FORWARDED_PROBE_PORTS,
  NEIGHBOR_PORT,
  PATH_PROBE_PORT,
  SITE_NODES_MAX,
} from '../../schemas/sites/neighbors.js';
import type { PathTarget } from './path-watch.js';

/** In a larger group, a node watches this many on each side of a ring, and is watched by the same. */
const RING_SIDE = 3;

/** Returns the nodes of this node's site, or else those outside all sites. */
export function groupOf(ranges: ReadonlyMap<string, PodRangeItem>, isInSite: boolean): string[] {
  const belongs = (item: PodRangeItem): boolean => (isInSite ? item.isInOwnSite === true : !item.isInSite);
  return [...ranges].flatMap(([name, item]) => (item.machine && belongs(item) ? name : []));
}

/** The ring is in the order of hashes, because machines with similar names often share a rack. */
export function neighborsIn(group: readonly string[], own: string): string[] {
  if (!group.includes(own)) return [];
  if (group.length <= SITE_NODES_MAX) return group.filter((name) => name !== own);
  const ring = group.map((name) => ({ name, key: hash('sha1', name) })).sort((a, b) => (a.key < b.key ? -1 : 1));
  const index = ring.findIndex(({ name }) => name === own);
  const steps = Array.from({ length: RING_SIDE }, (_, step) => [step + 1, -step - 1]).flat();
  return steps.map((step) => ring.at((index + step) % ring.length)!.name);
}

/** On the pod network, reports need no open port between machines, and are encrypted wherever pod traffic is. */
export function reportAddressOf({ range, machine, isExternal }: PodRangeItem): string {
  const pods = parseIpRange(range);
  return pods && !isExternal ? gatewayOf(pods) : machine!;
}

/**
 * Returns where a node's kernel refuses connections: at its own address on the pod network, and after it has forwarded
 * them. The addresses of a CNI plug-in are unknown, so its node is probed as a machine.
 */
export function pathTargetsOf(item: PodRangeItem | undefined): PathTarget[] {
  const pods = item?.machine ? parseIpRange(item.range) : undefined;
  if (!item || !pods) return [];
  const address = reportAddressOf(item);
  if (item.isExternal) return [PATH_PROBE_PORT, NEIGHBOR_PORT].map((port) => ({ address, port }));
  const forwarded = FORWARDED_PROBE_PORTS.map((port) => ({ address: lastPodAddressOf(pods), port, isForwarded: true }));
  return [...forwarded, { address, port: PATH_PROBE_PORT }];
}
