/**
 * The port for leased virtual IPs. The kernel removes an address when its lease expires, so a machine whose failover
 * manager is dead, frozen or partitioned loses it automatically. A leased port (port-lease.ts) can stand in for the
 * store's address.
 */

export type AddressName = 'store' | 'api';

export interface VirtualIps {
  /**
   * Holds the address for another `failoverTimings.addressLeaseMs`. Does nothing if the lease would start after
   * `untilMs` (monotonic time). Resolves with whether it was renewed.
   */
  renew(name: AddressName, untilMs: number): Promise<boolean>;
  /** Resolves when this machine no longer has the address. */
  release(name: AddressName): Promise<void>;
  /** Keeps this machine's clients from the store of each peer but `primary`. For a virtual IP, ARP does that. */
  directClients?(primary: string | undefined, peers: readonly string[]): Promise<void>;
}
