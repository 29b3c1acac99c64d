/** Tracks which claims use each device. */
import type { AllocatedDevice } from '../../../schemas/messages/prepared-claims.js';

/**
 * Where an allocation is known from: the view of claims, a pod's plan that the view does not show yet, or the report of a
 * node. A device is in use until no source has it any more.
 */
type UsageSource = 'stored' | `pod ${string}` | `node ${string}`;

export interface DeviceUse {
  /** The claim's UID. */
  readonly claim: string;
  readonly source: UsageSource;
  readonly result: AllocatedDevice;
}

export const idOfResult = ({ driver, pool, device }: AllocatedDevice): string => `${driver}/${pool}/${device}`;

const NO_USES: readonly DeviceUse[] = [];

export class DeviceUsage {
  readonly #byDevice = new Map<string, readonly DeviceUse[]>();
  /** By source and claim UID. */
  readonly #results = new Map<string, readonly AllocatedDevice[]>();

  /** `onChange` gets the ID of each pool whose usage has changed. */
  constructor(private readonly onChange: (poolId: string) => void) {}

  /** Replaces the devices that a source knows for a claim. Admin access does not use a device. */
  set(source: UsageSource, claim: string, devices: readonly AllocatedDevice[] = []): void {
    const key = `${source} ${claim}`;
    const [before, after] = [this.#results.get(key) ?? [], devices.filter(({ adminAccess }) => !adminAccess)];
    if (after.length > 0) this.#results.set(key, after);
    else this.#results.delete(key);
    for (const id of before.map(idOfResult)) {
      const others = this.all(id).filter((use) => use.claim !== claim || use.source !== source);
      if (others.length > 0) this.#byDevice.set(id, others);
      else this.#byDevice.delete(id);
    }
    for (const result of after) {
      const id = idOfResult(result);
      this.#byDevice.set(id, [...this.all(id), { claim, source, result }]);
    }
    for (const pool of new Set([...before, ...after].map(({ driver, pool }) => `${driver}/${pool}`)))
      this.onChange(pool);
  }

  /** Lists a use once for each source that knows it. */
  all(deviceId: string): readonly DeviceUse[] {
    return this.#byDevice.get(deviceId) ?? NO_USES;
  }

  /** Lists each use once. */
  of(deviceId: string): readonly DeviceUse[] {
    const uses = this.all(deviceId);
    if (uses.length < 2) return uses;
    return [...new Map(uses.map((use) => [`${use.claim} ${use.result.request}`, use])).values()];
  }
}
