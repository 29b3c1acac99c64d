/**
 * Computes the replica count that a custom or external metric proposes, or the reason why it failed:
 * https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/#algorithm-details. Pure.
 */
import type {
  IExternalMetricSource,
  IMetricSpec,
  IObjectMetricSource,
  IPodsMetricSource,
} from '../../../schemas/api/autoscaling-v2.js';
import { milliOf, quantityOfMilli } from '../../../schemas/meta/quantity.js';
import { formatGoSelector } from './go-selector.js';
import type { MeteredPod } from './metered-pod.js';
import { failure, type MetricOutcome } from './metric-outcome.js';
import { isWithinTolerance, type Measured, proposalByName } from './replica-proposal.js';
import { MetricError } from './resource-metric.js';

/** An adapter's response: values in milli-units with the name of the object that each describes, or an error. */
export type AdapterResponse =
  readonly { readonly name: string; readonly milli: number }[] | { readonly reason: string };

export interface MeasuredTarget extends Measured {
  readonly namespace: string;
  /** `status.replicas` of the target. */
  readonly present: number;
}

type Values = Exclude<AdapterResponse, { reason: string }>;

const isFailure = (response: AdapterResponse): response is { readonly reason: string } => 'reason' in response;

export function adapterOutcome(
  metric: IMetricSpec,
  measured: MeasuredTarget,
  response: AdapterResponse,
): MetricOutcome {
  const { pods, object, external } = metric;
  if (pods) return podsMetricOutcome(pods, measured, response);
  if (object) return objectMetricOutcome(object, measured, response);
  return externalMetricOutcome(external!, measured, response);
}

function podsMetricOutcome(
  { metric, target }: IPodsMetricSource,
  measured: MeasuredTarget,
  response: AdapterResponse,
): MetricOutcome {
  const failed = (message: string) => failure('FailedGetPodsMetric', message, 'pods metric value');
  if (isFailure(response)) return failed(`unable to get metric ${metric.name}: ${response.reason}`);
  try {
    const byName = new Map(response.map(({ name, milli }) => [name, milli]));
    const { replicas, current } = proposalByName(target.averageValue ?? 0, byName, measured);
    const status = { type: 'Pods', pods: { metric, current } };
    return { replicas, name: `pods metric ${metric.name}`, status };
  } catch (error) {
    if (error instanceof MetricError) return failed(error.message);
    throw error;
  }
}

function objectMetricOutcome(
  source: IObjectMetricSource,
  measured: MeasuredTarget,
  response: AdapterResponse,
): MetricOutcome {
  const { metric, describedObject, target } = source;
  const { kind, name } = describedObject;
  const isShared = target.averageValue !== undefined;
  const what = `object metric value${isShared ? `: failed to get ${metric.name} object metric` : ''}`;
  const failed = (message: string) => failure('FailedGetObjectMetric', message, what);
  // The odd order of the message's parts matches Kubernetes.
  const refused = (reason: string) =>
    failed(`unable to get metric ${metric.name}: ${kind} on ${measured.namespace} ${name}/${reason}`);
  if (isFailure(response)) return refused(response.reason);
  const proposed = proposalOf(target, response, measured);
  if (typeof proposed === 'string') return failed(proposed);
  const { replicas, current } = proposed;
  const called = isShared ? externalMetricName(metric) : `${kind} metric ${metric.name}`;
  return { replicas, name: called, status: { type: 'Object', object: { describedObject, metric, current } } };
}

function externalMetricOutcome(
  source: IExternalMetricSource,
  measured: MeasuredTarget,
  response: AdapterResponse,
): MetricOutcome {
  const { metric, target } = source;
  const { name, selector } = metric;
  const inner = target.averageValue === undefined ? `external metric ${name}` : `${name} external metric`;
  const failed = (message: string) =>
    failure('FailedGetExternalMetric', message, `${name} external metric value: failed to get ${inner}`);
  if (isFailure(response))
    return failed(
      `unable to get external metric ${measured.namespace}/${name}/${formatGoSelector(selector)}: ${response.reason}`,
    );
  const proposed = proposalOf(target, response, measured);
  if (typeof proposed === 'string') return failed(proposed);
  const { replicas, current } = proposed;
  return { replicas, name: externalMetricName(metric), status: { type: 'External', external: { metric, current } } };
}

const externalMetricName = ({ name, selector }: IExternalMetricSource['metric']): string =>
  `external metric ${name}(${formatGoSelector(selector)})`;

interface Proposed {
  readonly replicas: number;
  readonly current: { value: string } | { averageValue: string };
}

/** Proposes a replica count from the sum of the values. Returns an error message if it cannot. */
function proposalOf(
  target: IObjectMetricSource['target'],
  values: Values,
  measured: MeasuredTarget,
): Proposed | string {
  const { present, tolerance, replicas, pods } = measured;
  const usage = values.reduce((sum, { milli }) => sum + milli, 0);
  if (target.averageValue !== undefined) {
    const share = milliOf(target.averageValue);
    const isEnough = isWithinTolerance(usage / (share * present), tolerance);
    const averageValue = quantityOfMilli(Math.ceil(usage / Math.max(1, present)));
    return { replicas: isEnough ? present : Math.ceil(usage / share), current: { averageValue } };
  }
  const ratio = usage / milliOf(target.value ?? 0);
  const current = { value: quantityOfMilli(usage) };
  if (replicas === 0) return { replicas: Math.ceil(ratio), current };
  if (isWithinTolerance(ratio, tolerance)) return { replicas, current };
  if (pods.length === 0)
    return 'unable to calculate ready pods: no pods returned by selector while calculating replica count';
  return { replicas: Math.ceil(ratio * Math.min(pods.filter(isReady).length, replicas)), current };
}

const isReady = ({ phase, ready }: MeteredPod): boolean => phase === 'Running' && ready?.isTrue === true;
