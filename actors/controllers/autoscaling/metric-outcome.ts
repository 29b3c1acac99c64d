/** The result of evaluating one metric: a proposed replica count or a failure. Pure. */
import type { IMetricSpec, IMetricStatus, IMetricTarget } from '../../../schemas/api/autoscaling-v2.js';
import { type Measured, proposalOf } from './replica-proposal.js';
import { MetricError } from './resource-metric.js';

export interface MetricProposal {
  readonly replicas: number;
  readonly name: string;
  readonly status: IMetricStatus;
}

/** `message` is for the event and the condition, `whole` for the summary of all metrics. */
export interface MetricFailure {
  readonly reason: string;
  readonly message: string;
  readonly whole: string;
}

export type MetricOutcome = MetricProposal | MetricFailure;

export const failure = (reason: string, message: string, what: string): MetricFailure => {
  return { reason, message, whole: `failed to get ${what}: ${message}` };
};

/** Evaluates a resource metric. Returns undefined for a metric that requires an adapter. */
export function resourceOutcome(metric: IMetricSpec, measured: Measured): MetricOutcome | undefined {
  const source = metric.resource ?? metric.containerResource;
  return source && resourceMetricOutcome(metric.type, source, measured);
}

interface Source {
  readonly name: string;
  readonly container?: string;
  readonly target: IMetricTarget;
}

function resourceMetricOutcome(type: string, { name, container, target }: Source, measured: Measured): MetricOutcome {
  const { averageUtilization: utilizationPercent, averageValue } = target;
  try {
    const { replicas, current } = proposalOf({ resource: name, container, utilizationPercent, averageValue }, measured);
    const kind = container === undefined ? 'resource' : 'container resource';
    const called =
      averageValue === undefined ? `${name} ${kind} utilization (percentage of request)` : `${name} resource`;
    const status =
      container === undefined
        ? { type, resource: { name, current } }
        : { type, containerResource: { name, container, current } };
    return { replicas, name: called, status };
  } catch (error) {
    if (!(error instanceof MetricError)) throw error;
    const message = `failed to get ${name} ${averageValue === undefined ? 'utilization' : 'usage'}: ${error.message}`;
    return container === undefined
      ? failure('FailedGetResourceMetric', message, `${name} resource metric value`)
      : failure('FailedGetContainerResourceMetric', message, `${container} container metric value`);
  }
}
