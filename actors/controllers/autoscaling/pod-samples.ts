/** Classifies pods for a metric as measured, unready or missing. Pure. */
import type { PodUsage } from '../../../schemas/messages/node-usage.js';
import type { MeteredPod } from './metered-pod.js';

/** Period in which a pod may still be starting, and so using more CPU than its normal load. */
const STARTING_MS = 5 * 60_000;
/** An unready pod whose readiness last changed within this time of its start has never been ready. */
const FIRST_READINESS_MS = 30_000;

/** Usage per pod, in millicores or millibytes. */
export type UsageByPod = Map<MeteredPod, number>;

export interface Samples {
  /** Usage of the pods that count as ready for this resource. */
  readonly used: UsageByPod;
  readonly unready: readonly MeteredPod[];
  /** Pods that are past Pending but have no metric. */
  readonly missing: readonly MeteredPod[];
}

export interface RequestedResource {
  readonly resource: string;
  /** If absent, all containers count. */
  readonly container?: string | undefined;
}

/** Returns undefined if the resource is not measured or the container does not exist. */
function amountOf({ containers }: PodUsage, { resource, container }: RequestedResource): number | undefined {
  if (resource !== 'cpu' && resource !== 'memory') return undefined;
  const chosen = containers.filter(({ name }) => container === undefined || name === container);
  if (chosen.length === 0) return undefined;
  const milliOf = ({ cpuNanoCores, memoryBytes }: (typeof chosen)[number]) =>
    resource === 'cpu' ? Math.ceil(cpuNanoCores / 1e6) : memoryBytes * 1000;
  return chosen.reduce((sum, one) => sum + milliOf(one), 0);
}

/** Whether the pod is still starting, so that its CPU sample does not reflect its load. */
function isStarting({ startedMs, ready }: MeteredPod, { timeMs, windowMs }: PodUsage, nowMs: number): boolean {
  if (startedMs === undefined || !ready) return true;
  if (startedMs + STARTING_MS > nowMs) return !ready.isTrue || timeMs < ready.sinceMs + windowMs;
  return !ready.isTrue && startedMs + FIRST_READINESS_MS > ready.sinceMs;
}

/** `amountOf` returns undefined for a missing metric. `isIdle` marks a pod whose metric is not meaningful yet. */
export function samplesBy(
  pods: readonly MeteredPod[],
  amountOf: (pod: MeteredPod) => number | undefined,
  isIdle: (pod: MeteredPod) => boolean = () => false,
): Samples {
  const used: UsageByPod = new Map();
  const unready: MeteredPod[] = [];
  const missing: MeteredPod[] = [];
  for (const pod of pods) {
    if (pod.isTerminating || pod.phase === 'Failed') continue;
    const amount = amountOf(pod);
    if (pod.phase === 'Pending') unready.push(pod);
    else if (amount === undefined) missing.push(pod);
    else if (isIdle(pod)) unready.push(pod);
    else used.set(pod, amount);
  }
  return { used, unready, missing };
}

export function samplesOf(
  pods: readonly MeteredPod[],
  usages: ReadonlyMap<string, PodUsage>,
  requested: RequestedResource,
  nowMs: number,
): Samples {
  const usedBy = (pod: MeteredPod) => {
    const usage = usages.get(pod.uid);
    return usage && amountOf(usage, requested);
  };
  return samplesBy(pods, usedBy, (pod) => requested.resource === 'cpu' && isStarting(pod, usages.get(pod.uid)!, nowMs));
}
