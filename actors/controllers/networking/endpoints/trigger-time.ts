/**
 * Computes the time of the change that triggered an endpoints update. Clients use it to measure propagation latency.
 */
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import type { Service } from '../../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../../schemas/meta/time.js';
import type { PodItem } from '../../pod-view.js';
import { unpackSubsets, type Subset } from './subsets.js';

const TRIGGER_TIME = 'endpoints.kubernetes.io/last-change-trigger-time';

type Annotations = Readonly<Record<string, string>>;

export function withoutTriggerTime(annotations: Annotations = {}): Annotations {
  const { [TRIGGER_TIME]: _, ...others } = annotations;
  return others;
}

/** Returns a function that sets the trigger time annotation, or removes the old one if `time` is undefined. */
export const withTriggerTime =
  (time: string | undefined) =>
  (annotations: Annotations | undefined): Annotations => ({
    ...withoutTriggerTime(annotations),
    ...(time && { [TRIGGER_TIME]: time }),
  });

/**
 * Returns the earliest readiness change that is not published yet, or the Service's creation time if nothing is
 * published. `shown` maps a pod's name to whether it is published as serving.
 */
export function triggerTime(
  { metadata }: Service,
  pods: readonly PodItem[],
  shown: ReadonlyMap<string, boolean> | undefined,
): string | undefined {
  if (!shown) return formatTime(parseTime(metadata.creationTimestamp));
  const news = pods.filter(({ name, ready, readySinceMs }) => readySinceMs > 0 && shown.get(name) !== ready);
  const earliestMs = Math.min(...news.map(({ readySinceMs }) => readySinceMs));
  return Number.isFinite(earliestMs) ? formatTime(earliestMs) : undefined;
}

/** Returns undefined if there are no slices yet. */
export function publishedInSlices(slices: readonly EndpointSlice[]): ReadonlyMap<string, boolean> | undefined {
  if (slices.length === 0) return undefined;
  const endpoints = slices.flatMap(({ endpoints = [] }) => endpoints);
  return new Map(endpoints.map(({ targetRef, conditions }) => [targetRef?.name ?? '', conditions?.serving === true]));
}

export function publishedInEndpoints(subsets: readonly Subset[] = []): ReadonlyMap<string, boolean> {
  return new Map([...unpackSubsets(subsets)].map(({ address, ready }) => [address.targetRef?.name ?? '', ready]));
}
