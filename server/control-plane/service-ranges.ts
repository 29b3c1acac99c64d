/** Which addresses Services have. Those of IPv4 are chosen when a cluster is founded; those of IPv6 are added by the first start whose flag says so. Neither can change. */
import type { IpRange } from '../../schemas/meta/ip-address.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ServiceCidr } from '../../schemas/kinds/networking/service-cidr.js';
import {
  DEFAULT_SERVICE_CIDR,
  type ServiceRanges,
  serviceRangesOf,
  USUAL_SERVICE_RANGE,
} from '../../schemas/addresses/service-ranges.js';
import { isFounded } from './edge-switch.js';
import type { Progress } from '../process/progress.js';

/** Certificates and agents need the range before any object is served. A cluster of an earlier version has no such record. */
const RECORD = 'cluster/service-range';

/** Throws an Error of one line. */
export function askedServiceRanges(flag: string | undefined): ServiceRanges | undefined {
  const asked = flag === undefined ? undefined : serviceRangesOf(flag);
  if (typeof asked === 'string') throw new Error(asked);
  return asked;
}

export interface FoundingParts {
  readonly store: Pick<SnapshotStore, 'getRecord' | 'keepRecord'>;
  readonly asked: string | undefined;
  /** The addresses of pods, where a flag names them. */
  readonly pods?: IpRange | undefined;
  readonly progress: Pick<Progress, 'say'>;
}

/** Call before the cluster has its authority. Repeatable, also by several hosts at once. Throws an Error of one line where the asked range can't be had. */
export async function foundServiceRange({ store, ...parts }: FoundingParts): Promise<string> {
  if (!(await isFounded(store))) {
    const { chooseServiceRange } = await import('./choose-service-range.js');
    await store.keepRecord(RECORD, Buffer.from(await chooseServiceRange(parts)));
  }
  return keptServiceRange(store, parts.asked);
}

/** Call once the cluster has its authority. Throws where another was asked for: Services have addresses of it. */
export async function keptServiceRange(store: Pick<SnapshotStore, 'getRecord'>, asked?: string): Promise<string> {
  const kept = await store.getRecord(RECORD);
  const range = kept ? Buffer.from(kept).toString() : USUAL_SERVICE_RANGE;
  if (asked !== undefined && range !== asked) refuseOther(range);
  return range;
}

/** What the cluster has. Throws where another was asked for. */
export async function keptServiceRange6(
  caches: ResourceCaches,
  asked: string | undefined,
): Promise<string | undefined> {
  const [range, range6] = await storedRanges(caches);
  if (asked !== undefined && range6 !== asked) refuseOther(range6 ?? range);
  return range6;
}

/** Before the API is served, which adds what a cluster doesn't have yet. Throws where it has another. */
export async function assertNoOtherRange6(caches: ResourceCaches, asked: string | undefined): Promise<void> {
  const [, range6] = asked === undefined ? [] : await storedRanges(caches);
  if (range6 !== undefined && range6 !== asked) refuseOther(range6);
}

async function storedRanges(caches: ResourceCaches): Promise<readonly string[]> {
  const cache = await caches.of('servicecidrs.networking.k8s.io');
  const stored = cache.get(DEFAULT_SERVICE_CIDR)?.object as ServiceCidr | undefined;
  return stored?.spec.cidrs ?? [];
}

function refuseOther(range = USUAL_SERVICE_RANGE): never {
  throw new Error(`--service-cidr: Services of this cluster have addresses of ${range}, which can't change`);
}
