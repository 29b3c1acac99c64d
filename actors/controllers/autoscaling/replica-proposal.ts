/**
 * Computes the replica count that a per-pod metric proposes:
 * https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/#algorithm-details. Pure.
 *
 * Unlike Kubernetes, it caps the pod count at `spec.replicas`, so that a rollout's surge pods do not cause a scale-up.
 */
import type { PodUsage } from '../../../schemas/messages/node-usage.js';
import type { MeteredPod } from './metered-pod.js';
import { type Samples, samplesBy, samplesOf, type UsageByPod } from './pod-samples.js';
import { MetricError, type Proposal, type ResourceMetric } from './resource-metric.js';
import { averageTarget, type Target, utilizationTarget } from './resource-target.js';

/** The fraction by which usage may deviate from its target without causing a rescale. */
export interface Tolerance {
  readonly up: number;
  readonly down: number;
}

export interface Measured {
  readonly pods: readonly MeteredPod[];
  /** Keyed by pod UID. */
  readonly usages: ReadonlyMap<string, PodUsage>;
  /** `spec.replicas` of the target. */
  readonly replicas: number;
  readonly tolerance: Tolerance;
  readonly nowMs: number;
}

export const isWithinTolerance = (ratio: number, { up, down }: Tolerance): boolean =>
  1 - down <= ratio && ratio <= 1 + up;

/** Throws MetricError. */
export function proposalOf(metric: ResourceMetric, measured: Measured): Proposal {
  const { pods, usages, nowMs } = measured;
  if (usages.size === 0)
    throw new MetricError(
      `unable to get metrics for resource ${metric.resource}: no metrics returned from resource metrics API`,
    );
  const targetOf = () => (metric.averageValue === undefined ? utilizationTarget(metric, pods) : averageTarget(metric));
  return proposedBy(targetOf, samplesOf(pods, usages, metric, nowMs), measured);
}

/** Like `proposalOf`, for an adapter's values in milli-units, keyed by pod name. Throws MetricError. */
export function proposalByName(
  averageValue: string | number,
  amounts: ReadonlyMap<string, number>,
  measured: Measured,
): Proposal {
  const samples = samplesBy(measured.pods, ({ name }) => amounts.get(name));
  return proposedBy(() => averageTarget({ resource: '', averageValue }), samples, measured);
}

function proposedBy(targetOf: () => Target, samples: Samples, measured: Measured): Proposal {
  if (measured.pods.length === 0) throw new MetricError('no pods returned by selector while calculating replica count');
  if (samples.used.size === 0)
    throw new MetricError('did not receive metrics for targeted pods (pods might be unready)');
  const target = targetOf();
  return { replicas: desiredReplicas(target, samples, measured), current: target.currentOf(samples.used) };
}

function desiredReplicas(
  target: Target,
  { used, unready, missing }: Samples,
  { replicas, tolerance }: Measured,
): number {
  const scaled = (ratio: number, count: number) => Math.ceil(ratio * Math.min(count, replicas));
  const ratio = target.ratioOf(used);
  const isGrowing = ratio > 1;
  if (missing.length === 0 && !(isGrowing && unready.length > 0))
    return isWithinTolerance(ratio, tolerance) ? replicas : scaled(ratio, used.size);
  // For missing and unready pods, assume the values that weigh against the change.
  const cautious: UsageByPod = new Map(used);
  if (ratio !== 1) for (const pod of missing) cautious.set(pod, isGrowing ? 0 : target.fullOf(pod));
  if (isGrowing) for (const pod of unready) cautious.set(pod, 0);
  const next = target.ratioOf(cautious);
  if (isWithinTolerance(next, tolerance) || next > 1 !== isGrowing) return replicas;
  const proposed = scaled(next, cautious.size);
  return proposed > replicas === isGrowing ? proposed : replicas;
}
