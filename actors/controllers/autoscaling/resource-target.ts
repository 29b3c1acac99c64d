/** The two kinds of resource target: a percentage of the pods' requests, or an average value. Pure. */
import { milliOf, quantityOfBytes, quantityOfMilli } from '../../../schemas/meta/quantity.js';
import type { MeteredPod, RequestingContainer } from './metered-pod.js';
import type { UsageByPod } from './pod-samples.js';
import { MetricError, type Proposal, type ResourceMetric } from './resource-metric.js';

export interface Target {
  /** Current usage divided by target usage. */
  ratioOf(used: UsageByPod): number;
  /** The usage assumed for a pod without metrics when scaling down. */
  fullOf(pod: MeteredPod): number;
  currentOf(used: UsageByPod): Proposal['current'];
}

const sumOf = (amounts: Iterable<number>): number => [...amounts].reduce((sum, amount) => sum + amount, 0);
const averageOf = (used: UsageByPod): number => Math.trunc(sumOf(used.values()) / used.size);

/** Formats the amount in the resource's customary unit. */
const quantityOf = (resource: string, milli: number): string =>
  resource === 'memory' ? quantityOfBytes(Math.trunc(milli / 1000)) : quantityOfMilli(milli);

export function averageTarget({ resource, averageValue = 0 }: ResourceMetric): Target {
  const target = milliOf(averageValue);
  return {
    ratioOf: (used) => averageOf(used) / target,
    fullOf: () => target,
    currentOf: (used) => ({ averageValue: quantityOf(resource, averageOf(used)) }),
  };
}

/** Throws MetricError if a pod has no request for the resource. */
export function utilizationTarget(metric: ResourceMetric, pods: readonly MeteredPod[]): Target {
  const { resource, utilizationPercent = 0 } = metric;
  const requests = new Map(pods.map((pod) => [pod, requestOf(pod, metric)]));
  const percentOf = (used: UsageByPod) => {
    const requested = sumOf([...used.keys()].map((pod) => requests.get(pod) ?? 0));
    if (requested === 0) throw new MetricError('no metrics returned matched known pods');
    return Math.trunc((sumOf(used.values()) * 100) / requested);
  };
  return {
    ratioOf: (used) => percentOf(used) / utilizationPercent,
    fullOf: (pod) => ((requests.get(pod) ?? 0) * Math.max(100, utilizationPercent)) / 100,
    currentOf: (used) => ({
      averageUtilization: percentOf(used),
      averageValue: quantityOf(resource, averageOf(used)),
    }),
  };
}

function requestOf(pod: MeteredPod, { resource, container }: ResourceMetric): number {
  const { name, containers, podRequests } = pod;
  if (podRequests && container === undefined) {
    const whole = podRequests[resource];
    if (whole === undefined) throw new MetricError(`missing pod-level request for ${resource} in Pod ${name}`);
    return resource === 'cpu' ? whole : whole * 1000;
  }
  const chosen = containers.filter((candidate) => container === undefined || candidate.name === container);
  if (chosen.length === 0) throw new MetricError(`container ${container} not found in Pod ${name}`);
  return sumOf(chosen.map((candidate) => requestedBy(candidate, resource, name)));
}

function requestedBy({ name, requests }: RequestingContainer, resource: string, pod: string): number {
  const quantity = requests[resource];
  if (quantity === undefined)
    throw new MetricError(`missing request for ${resource} in container ${name} of Pod ${pod}`);
  return milliOf(quantity);
}
