/** The devices that a search has picked so far, and the rules for adding one more. */
import type { IDeviceConstraint } from '../../../schemas/api/resource-v1.js';
import { type Capacities, fitsCapacity } from './consumed-capacity.js';
import type { Device, DevicePool } from './device-pool.js';
import { type Alternative, appliesTo, type WantedClaim } from './device-requests.js';
import type { DeviceUse } from './device-usage.js';

export interface Pick {
  readonly claim: WantedClaim;
  readonly request: Alternative;
  readonly device: Device;
  readonly capacity: Capacities;
}

/** How many picks can be compared in one unit of CEL's cost. */
const PICKS_PER_UNIT = 4;

export class Trial {
  readonly picks: Pick[] = [];
  /** What the claims of other pods leave of each pool's counters. */
  readonly #counters = new Map<DevicePool, Map<string, bigint>>();

  /** `usesOf` returns a device's uses by other claims. */
  constructor(private readonly usesOf: (deviceId: string) => readonly DeviceUse[]) {}

  /** The work of `isAvailable` and `meetsConstraints`, in units of CEL's cost. */
  costOf({ claim, device, capacity }: Pick): number {
    const perPick = 1 + (claim.spec.constraints?.length ?? 0) + device.consumes.size;
    const shares = device.spec.allowMultipleAllocations ? this.usesOf(device.id).length + this.picks.length + 1 : 0;
    return (
      Math.ceil((perPick * (this.picks.length + 1)) / PICKS_PER_UNIT) + shares * (1 + Object.keys(capacity).length)
    );
  }

  /** Admin access ignores other claims. */
  isAvailable({ claim, request, device, capacity }: Pick): boolean {
    const isRepeated = this.picks.some((pick) => pick.device === device && pick.claim === claim);
    if (isRepeated && !device.spec.allowMultipleAllocations) return false;
    return request.adminAccess === true || this.isFree(device, capacity);
  }

  /** Whether the device is unused, or has enough capacity left if it can be shared. */
  isFree(device: Device, capacity: Capacities | undefined): boolean {
    const picked = this.picks.filter((pick) => pick.device === device && !pick.request.adminAccess);
    const used = this.usesOf(device.id);
    if (picked.length + used.length === 0) return this.#hasCounters(device);
    if (!device.spec.allowMultipleAllocations || used.some(({ result }) => result.shareID === undefined)) return false;
    const shares = [...used.map(({ result }) => result.consumedCapacity), ...picked.map((pick) => pick.capacity)];
    return fitsCapacity(device, [...shares, capacity]);
  }

  meetsConstraints(pick: Pick): boolean {
    return (pick.claim.spec.constraints ?? []).every((constraint) => this.#meets(constraint, pick));
  }

  #meets(
    { requests, matchAttribute, distinctAttribute }: IDeviceConstraint,
    { claim, request, device }: Pick,
  ): boolean {
    if (!appliesTo(requests, request)) return true;
    const name = matchAttribute ?? distinctAttribute ?? '';
    const value = device.attributes.get(name);
    const others = this.picks.filter((other) => other.claim === claim && appliesTo(requests, other.request));
    const mustEqual = matchAttribute !== undefined;
    return value !== undefined && others.every((other) => (other.device.attributes.get(name) === value) === mustEqual);
  }

  /** A device consumes its counters once, however many claims share it. */
  #hasCounters({ consumes, pool }: Device): boolean {
    if (consumes.size === 0) return true;
    const left = this.#countersLeft(pool);
    const consuming = this.picks.filter(({ request, device }) => !request.adminAccess && device.pool === pool);
    const picked = [...new Set(consuming.map(({ device }) => device))].filter(({ id }) => this.usesOf(id).length === 0);
    return [...consumes].every(
      ([name, amount]) =>
        picked.reduce((sum, other) => sum + (other.consumes.get(name) ?? 0n), amount) <= (left.get(name) ?? 0n),
    );
  }

  #countersLeft(pool: DevicePool): ReadonlyMap<string, bigint> {
    let left = this.#counters.get(pool);
    if (left) return left;
    this.#counters.set(pool, (left = new Map(pool.counters)));
    for (const { id, consumes } of pool.devices) {
      if (this.usesOf(id).length === 0) continue;
      for (const [name, amount] of consumes) left.set(name, (left.get(name) ?? 0n) - amount);
    }
    return left;
  }
}
