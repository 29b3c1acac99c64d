/** What the agent needs from its machine to prepare ResourceClaims: the drivers, and a place for its records. */
import type { AllocatedClaim, ContainerClaim } from '../../schemas/messages/prepared-claims.js';

/** A device as its driver has prepared it. */
export interface PreparedDevice {
  /** The requests that it belongs to, without subrequests. All of them if empty. */
  readonly requests: readonly string[];
  readonly pool: string;
  readonly device: string;
  readonly shareID?: string | undefined;
  readonly cdi: readonly string[];
}

export type ClaimName = Pick<AllocatedClaim, 'namespace' | 'name' | 'uid'>;

export interface DeviceHealth {
  readonly health: 'Healthy' | 'Unhealthy' | 'Unknown';
  readonly message?: string;
}

/** Both calls are idempotent, as the API requires of drivers. */
export interface ClaimDriver {
  prepare(claim: AllocatedClaim): Promise<readonly PreparedDevice[]>;
  unprepare(claim: ClaimName): Promise<void>;
}

/** A driver is listed from before it is asked to prepare a claim until after it has unprepared it. */
export interface DriverRecord {
  readonly name: string;
  /** Undefined while it is not known whether the claim is prepared. */
  readonly prepared?: { readonly bootId: string; readonly devices: readonly PreparedDevice[] };
}

export interface ClaimRecord extends AllocatedClaim {
  readonly drivers: readonly DriverRecord[];
}

export interface PodRecord {
  readonly name: string;
  readonly uid: string;
  /** The UIDs of its claims. */
  readonly claims: readonly string[];
  readonly containers: readonly ContainerClaim[];
}

export interface ClaimRecords {
  readonly claims: readonly ClaimRecord[];
  readonly pods: readonly PodRecord[];
}

export interface ClaimHost {
  /** Drivers must prepare their claims again after a reboot. */
  readonly bootId: string;
  /** Whether an earlier agent has left records. */
  readonly hasRecords: boolean;
  load(): Promise<ClaimRecords | undefined>;
  /** Resolves once the records are durable. Calls take effect in order. */
  save(records: ClaimRecords): Promise<void>;
  /** Throws if the driver is not registered. */
  driver(name: string): ClaimDriver;
  /** Returns undefined unless the driver has reported the device's health recently. */
  healthOf?(driver: string, pool: string, device: string): DeviceHealth | undefined;
}

/** For nodes without containers, on which every claim is prepared at once. */
export const simulatedClaimHost: ClaimHost = {
  bootId: '',
  hasRecords: false,
  load: async () => undefined,
  save: async () => {},
  driver: () => ({ prepare: async () => [], unprepare: async () => {} }),
};
