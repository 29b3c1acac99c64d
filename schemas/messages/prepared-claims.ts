/** Messages about the ResourceClaims that nodes prepare for their pods. */
import type { IDeviceRequestAllocationResult } from '../api/resource-v1.js';

export type AllocatedDevice = Pick<
  IDeviceRequestAllocationResult,
  'request' | 'driver' | 'pool' | 'device' | 'adminAccess' | 'shareID' | 'consumedCapacity'
>;

export interface AllocatedClaim {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly devices: readonly AllocatedDevice[];
}

/** A container gets the devices of one request of a claim, or of all its requests. */
export interface ContainerClaim {
  readonly container: string;
  /** The claim's name in the pod's spec. */
  readonly entry: string;
  /** The claim's UID. */
  readonly claim: string;
  readonly request?: string;
}

/** The claims that are allocated and reserved for a pod. */
export interface PodClaims {
  readonly claims: readonly AllocatedClaim[];
  readonly containers: readonly ContainerClaim[];
}

export interface PodOnNode {
  readonly namespace: string;
  readonly pod: { readonly name: string; readonly uid: string };
}

/** A claim that a node has prepared or is about to prepare. */
export interface PreparedClaim extends AllocatedClaim {
  /** The pods that use it, in the claim's namespace. */
  readonly pods: readonly { readonly name: string; readonly uid: string }[];
}

/** Identifies the devices of an allocation, regardless of their order. */
export const devicesKey = (devices: readonly AllocatedDevice[]): string =>
  devices
    .map(({ request, driver, pool, device }) => `${request} ${driver}/${pool}/${device}`)
    .sort()
    .join();
