/**
 * The cluster's Service CIDRs. The IPv4 one is chosen when the cluster is created; an IPv6 one is added by the first
 * start that specifies it. Neither can change afterwards.
 */
import { clusterServiceRangeOf } from '../../migrations/readers/server/first-release-network.js';
import type { IpRange } from '../../schemas/go/ip-address.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ServiceCidr } from '../../schemas/kinds/networking/service-cidr.js';
import {
  DEFAULT_SERVICE_CIDR,
  type ServiceRanges,
  parseServiceRanges,
  DEFAULT_SERVICE_RANGE,
} from '../../schemas/addresses/service-ranges.js';
import { isInitialized } from './ingress-proxy-switch.js';
import type { Progress } from '../process/progress.js';

/** A record, because certificates and agents need the CIDR before any API object is served. */
const RECORD = 'cluster/service-range';

/** Parses `--service-cidr`. Throws a one-line Error. */
export function parseServiceRangeFlag(flag: string | undefined): ServiceRanges | undefined {
  const requested = flag === undefined ? undefined : parseServiceRanges(flag);
  if (typeof requested === 'string') throw new Error(requested);
  return requested;
}

export interface ServiceRangeOptions {
  readonly store: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>;
  readonly requested: string | undefined;
  /** The pod CIDR, if set by a flag. */
  readonly pods?: IpRange | undefined;
  readonly progress: Pick<Progress, 'print'>;
}

/**
 * Call this before the CA is created. Idempotent, and safe on several hosts at once. Throws if the requested CIDR
 * cannot be used.
 */
export async function ensureServiceRange({ store, ...options }: ServiceRangeOptions): Promise<string> {
  if (!(await isInitialized(store))) {
    const { chooseServiceRange } = await import('./choose-service-range.js');
    await store.putRecordIfAbsent(RECORD, Buffer.from(await chooseServiceRange(options)));
  }
  return loadServiceRange(store, options.requested);
}

/**
 * Call this after the CA is created. Throws if a different CIDR was requested, since Services already have addresses.
 */
export async function loadServiceRange(store: Pick<SnapshotStore, 'getRecord'>, requested?: string): Promise<string> {
  const range = clusterServiceRangeOf(await store.getRecord(RECORD));
  if (requested !== undefined && range !== requested) throwImmutable(range);
  return range;
}

/** Returns the cluster's IPv6 Service CIDR. Throws if a different one was requested. */
export async function loadServiceRange6(
  caches: ResourceCaches,
  requested: string | undefined,
): Promise<string | undefined> {
  const [range, range6] = await storedRanges(caches);
  if (requested !== undefined && range6 !== requested) throwImmutable(range6 ?? range);
  return range6;
}

/** Throws if the cluster has a different IPv6 CIDR. Call this before serving the API, which adds a missing one. */
export async function assertNoOtherRange6(caches: ResourceCaches, requested: string | undefined): Promise<void> {
  const [, range6] = requested === undefined ? [] : await storedRanges(caches);
  if (range6 !== undefined && range6 !== requested) throwImmutable(range6);
}

async function storedRanges(caches: ResourceCaches): Promise<readonly string[]> {
  const cache = await caches.of('servicecidrs.networking.k8s.io');
  const stored = cache.get(DEFAULT_SERVICE_CIDR)?.object as ServiceCidr | undefined;
  return stored?.spec.cidrs ?? [];
}

function throwImmutable(range = DEFAULT_SERVICE_RANGE): never {
  throw new Error(`--service-cidr cannot be changed: this cluster already uses ${range}`);
}
