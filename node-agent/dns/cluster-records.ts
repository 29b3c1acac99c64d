/** What the cluster DNS knows about Services and their endpoints. */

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
  readonly ports: readonly NamedPort[];
}

export interface NamedService {
  readonly namespace: string;
  readonly name: string;
  /** The cluster IPs. Empty for a headless Service. */
  readonly addresses: readonly string[];
  readonly ports: readonly NamedPort[];
  readonly externalName?: string;
  readonly endpoints: readonly NamedEndpoint[];
}

export interface ClusterRecords {
  service(namespace: string, name: string): NamedService | undefined;
  hasNamespace(name: string): boolean;
  /** Returns the Services that have this address as a cluster IP or as an endpoint. */
  withAddress(address: string): readonly NamedService[];
  /** The SOA serial: the time of the last change, in seconds since the epoch. */
  readonly serial: number;
}

/** Returns the DNS label of an endpoint below its Service's name. */
export function labelOf({ hostname, address }: NamedEndpoint): string {
  return hostname ?? address.replaceAll(/[.:]/g, '-');
}
