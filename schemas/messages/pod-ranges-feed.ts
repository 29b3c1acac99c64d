/** Where the pods of each node are: its range of addresses, and the machine that leads there. */
import type { KubeObject, Node } from '../meta/object.js';
import { MACHINE6_ANNOTATION, WIREGUARD_ANNOTATION } from '../addresses/pod-ranges.js';
import type { NodeFeed } from './node-link-feeds.js';

export interface PodRangeItem {
  /** Such as `10.208.3.0/24`. */
  readonly range: string;
  /** The machine's address; absent where it has told none that others could reach. */
  readonly machine?: string;
  /** The same of IPv6, where the cluster's pods have it. */
  readonly range6?: string;
  readonly machine6?: string;
  /** That of its WireGuard, in base64; absent where it has none. */
  readonly key?: string;
  /** A control machine, which all others reach. */
  readonly isHub?: true;
}

/** Simulated nodes' pods are nowhere. */
const SIMULATED = 'node.troupe.dev/simulated';
const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane';
/** 32 bytes: it becomes an argument of a program. */
const KEY = /^[A-Za-z\d+/]{43}=$/;

export const podRangesFeed: NodeFeed<PodRangeItem> = {
  name: 'pod-ranges',
  type: 'nodes',
  project: (object: KubeObject) => {
    const { metadata, spec, status } = object as Node;
    const range = spec?.podCIDR;
    if (!range || metadata.labels?.[SIMULATED] === 'true') return undefined;
    const machine = status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
    const [range6, machine6] = [spec.podCIDRs?.[1], metadata.annotations?.[MACHINE6_ANNOTATION]];
    const key = metadata.annotations?.[WIREGUARD_ANNOTATION] ?? '';
    return {
      range,
      ...(machine && !machine.startsWith('127.') && { machine }),
      ...(range6 && { range6, ...(machine6 && { machine6 }) }),
      ...(KEY.test(key) && { key, ...(CONTROL_PLANE in (metadata.labels ?? {}) && { isHub: true }) }),
    };
  },
};
