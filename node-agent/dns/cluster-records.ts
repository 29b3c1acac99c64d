/** What the cluster DNS knows about Services and their endpoints. */
import type { StackNames } from '../../schemas/stacks/service-address.js';

export interface NamedPort {
  /** Empty for a single unnamed port. */
  readonly name: string;
  /** TCP, UDP or SCTP. */
  readonly protocol: string;
  readonly port: number;
}

/** An endpoint that is published: it is ready, or its Service sets `publishNotReadyAddresses`. */
export interface NamedEndpoint {
  readonly address: string;
  readonly hostname?: string;
  /** In `clusterset.local`, the endpoint's name is below that of its cluster. */
  readonly cluster?: string | undefined;
  readonly ports: readonly NamedPort[];
}

export interface NamedService {
  readonly namespace: string;
  readonly name: string;
  /** The cluster IPs. Empty for a headless Service. */
  readonly addresses: readonly string[];
  readonly ports: readonly NamedPort[];
  readonly externalName?: string;
  readonly stackNames?: StackNames;
  readonly endpoints: readonly NamedEndpoint[];
}

export interface ClusterRecords {
  service(namespace: string, name: string): NamedService | undefined;
  hasNamespace(name: string): boolean;
  /** Returns the Services that have this address as a cluster IP or as an endpoint. */
  withAddress(address: string): readonly NamedService[];
  /** The SOA serial: the time of the last change, in seconds since the epoch. */
  readonly serial: number;
  /** The records of `clusterset.local`, if this server answers for that zone. */
  readonly clusterSet?: ClusterRecords | undefined;
}

/** Returns the name of an endpoint relative to its Service's name. */
export function labelOf({ hostname, address, cluster }: NamedEndpoint): string {
  const label = hostname ?? address.replaceAll(/[.:]/g, '-');
  return cluster === undefined ? label : `${label}.${cluster}`;
}
