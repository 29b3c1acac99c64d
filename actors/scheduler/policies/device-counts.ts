/**
 * Counts the devices that drivers publish and that each namespace's ResourceClaims hold. The devices of one driver are
 * the resource `devices/<driver>`. The views suffice, because a turn waits until they show its allocations.
 *
 * Devices that several claims can share are left out. Otherwise one network adapter could give every namespace a share
 * of 100%.
 */
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import type { View } from '../../../runtime/views/view.js';
import type { DeviceViews, Slice } from '../devices/device-views.js';

const resourceOf = (driver: string): string => `devices/${driver}`;

function add(counts: Map<string, number>, resource: string, amount: number): void {
  const count = (counts.get(resource) ?? 0) + amount;
  if (count === 0) counts.delete(resource);
  else counts.set(resource, count);
}

function follow<P>(view: View<P>, count: (item: P, by: 1 | -1) => void): () => void {
  for (const [, item] of view.all()) count(item, 1);
  return view.onChange(({ before, after }) => {
    if (before) count(before, -1);
    if (after) count(after, 1);
  });
}

export class DeviceCounts {
  /** By resource. */
  readonly published = new Map<string, number>();
  /** By namespace and resource. */
  readonly allocated = new Map<string, Map<string, number>>();
  readonly #subscriptions: readonly (() => void)[];

  /** `onChange` gets the namespace whose devices have changed, or undefined if the published devices have. */
  constructor(
    { claims, slices }: DeviceViews,
    private readonly onChange: (namespace: string | undefined) => void,
  ) {
    this.#subscriptions = [
      follow(slices, (slice, by) => this.#countSlice(slice, by)),
      follow(claims, (claim, by) => this.#countClaim(claim, by)),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
  }

  #countSlice({ driver, devices = [] }: Slice, by: 1 | -1): void {
    const exclusive = devices.filter(({ allowMultipleAllocations }) => !allowMultipleAllocations);
    add(this.published, resourceOf(driver), by * exclusive.length);
    this.onChange(undefined);
  }

  #countClaim({ metadata: { namespace = '' }, status }: ResourceClaim, by: 1 | -1): void {
    const counts = this.allocated.get(namespace) ?? new Map<string, number>();
    for (const { driver, adminAccess, shareID } of status?.allocation?.devices?.results ?? [])
      if (!adminAccess && !shareID) add(counts, resourceOf(driver), by);
    if (counts.size > 0) this.allocated.set(namespace, counts);
    else this.allocated.delete(namespace);
    this.onChange(namespace);
  }
}
