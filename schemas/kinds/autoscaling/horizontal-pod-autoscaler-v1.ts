/**
 * autoscaling/v1 HorizontalPodAutoscaler: a view of the v2 objects that has fields only for CPU utilization. Everything
 * else is carried in annotations, so a round trip through v1 loses nothing.
 */
import type { IHorizontalPodAutoscaler as IHorizontalPodAutoscalerV1 } from '../../api/autoscaling-v1.js';
import type { IHorizontalPodAutoscaler, IMetricSpec } from '../../api/autoscaling-v2.js';
import type { KubeObject } from '../../meta/object.js';
import { normalizeObject } from '../../openapi/structural.js';
import { withZeroValues } from '../../openapi/zero-values.js';
import type { Input, InputObject } from '../input.js';
import { cpuMetric, horizontalPodAutoscaler } from './horizontal-pod-autoscaler.js';
import { type Metric, specFromV1, specToV1, statusFromV1, statusToV1 } from './hpa-v1-metrics.js';
import type { KindDefinition } from '../kind.js';

const PREFIX = 'autoscaling.alpha.kubernetes.io/';
const METRICS = `${PREFIX}metrics`;
const CURRENT_METRICS = `${PREFIX}current-metrics`;
const BEHAVIOR = `${PREFIX}behavior`;
const CONDITIONS = `${PREFIX}conditions`;
const CONVERSION_ANNOTATIONS = [METRICS, CURRENT_METRICS, BEHAVIOR, CONDITIONS];
const DEPTH_MAX = 50;
const V2 = 'io.k8s.api.autoscaling.v2.';

type AutoscalerV1 = InputObject<IHorizontalPodAutoscalerV1>;
type Annotations = Readonly<Record<string, string>>;

const isCpuUtilization = ({ type, resource }: Input<IMetricSpec>): boolean =>
  type === 'Resource' && resource?.name === 'cpu' && resource.target?.averageUtilization !== undefined;

/** Changes the case of each field's first letter. Kubernetes writes the behavior annotation with its Go field names. */
function recaseKeys(value: unknown, change: (first: string) => string): unknown {
  return JSON.parse(JSON.stringify(value), (_key, inner: unknown) => {
    if (typeof inner !== 'object' || inner === null || Array.isArray(inner)) return inner;
    return Object.fromEntries(Object.entries(inner).map(([key, of]) => [change(key.charAt(0)) + key.slice(1), of]));
  });
}

const upper = (first: string) => first.toUpperCase();
const lower = (first: string) => first.toLowerCase();

/** Parses an annotation as a list of `type`. Returns undefined if it is malformed, so that it is ignored. */
function listFrom(annotations: Annotations, name: string, type: string, convert: (item: Metric) => unknown) {
  const items = tryParseJson(annotations[name]);
  if (!Array.isArray(items)) return undefined;
  const converted = items.map((item: Metric | null) => conformTo(convert(item ?? {}), type));
  return converted.includes(undefined) ? undefined : converted;
}

/** Valid metrics are shallow. The depth is limited because later code walks the value recursively. */
function isShallow(text: string): boolean {
  let depth = 0;
  for (const character of text) {
    if (character === '{' || character === '[') depth++;
    else if (character === '}' || character === ']') depth--;
    if (depth > DEPTH_MAX) return false;
  }
  return true;
}

function tryParseJson(text = ''): unknown {
  try {
    return isShallow(text) ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

function conformTo(value: unknown, type: string): unknown {
  const { object, error } = normalizeObject(value, V2 + type, 'Ignore');
  return error === undefined ? object : undefined;
}

function withoutConversionAnnotations(annotations: Annotations = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(annotations).filter(([key]) => !CONVERSION_ANNOTATIONS.includes(key)));
}

/** Returns undefined for an empty object. */
const undefinedIfEmpty = <T extends object>(object: T): T | undefined =>
  Object.keys(object).length > 0 ? object : undefined;

function toStored(object: AutoscalerV1): KubeObject {
  const { metadata, spec = {}, status } = object;
  const annotations = metadata?.annotations ?? {}; // A request body may lack its metadata.
  const { targetCPUUtilizationPercentage: share, ...rest } = spec;
  const others = listFrom(annotations, METRICS, 'MetricSpec', specFromV1) ?? [];
  const metrics = share === undefined ? others : [...others, cpuMetric(share)];
  const behavior = conformTo(
    recaseKeys(tryParseJson(annotations[BEHAVIOR]) ?? {}, lower),
    'HorizontalPodAutoscalerBehavior',
  );
  return {
    ...object,
    apiVersion: 'autoscaling/v2',
    metadata: { ...metadata, annotations: undefinedIfEmpty(withoutConversionAnnotations(annotations)) },
    spec: {
      ...rest,
      ...(metrics.length > 0 ? { metrics } : {}),
      ...(undefinedIfEmpty((behavior ?? {}) as object) ? { behavior } : {}),
    },
    ...(status ? { status: statusToStored(status, annotations) } : {}),
  };
}

function statusToStored(
  { currentCPUUtilizationPercentage: share, currentReplicas, ...status }: NonNullable<AutoscalerV1['status']>,
  annotations: Annotations,
): object {
  const cpu = { type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: share } } };
  const carried = listFrom(annotations, CURRENT_METRICS, 'MetricStatus', statusFromV1);
  const currentMetrics = carried ?? (share === undefined ? undefined : [cpu]);
  const conditions = listFrom(annotations, CONDITIONS, 'HorizontalPodAutoscalerCondition', (item) => item);
  // Only v1 writes a zero for `currentReplicas`.
  return {
    ...status,
    ...(currentReplicas ? { currentReplicas } : {}),
    ...(currentMetrics ? { currentMetrics } : {}),
    ...(conditions ? { conditions } : {}),
  };
}

function fromStored(object: InputObject<IHorizontalPodAutoscaler>): KubeObject {
  const { metadata, spec = {}, status } = object;
  const { metrics = [], behavior, ...rest } = spec;
  const { currentMetrics, conditions, ...counts } = status ?? {};
  const others = metrics.filter((metric) => !isCpuUtilization(metric));
  const share = metrics.find(isCpuUtilization)?.resource?.target?.averageUtilization;
  const current = currentMetrics?.findLast(({ resource }) => resource?.name === 'cpu');
  const currentShare = current?.resource?.current?.averageUtilization;
  const annotations = {
    ...withoutConversionAnnotations(metadata.annotations),
    ...(others.length > 0 ? { [METRICS]: JSON.stringify(others.map(specToV1)) } : {}),
    ...(currentMetrics?.length
      ? {
          [CURRENT_METRICS]: JSON.stringify(
            currentMetrics.map((metric) => statusToV1(withZeroValues(metric, `${V2}MetricStatus`))),
          ),
        }
      : {}),
    ...(behavior ? { [BEHAVIOR]: JSON.stringify(recaseKeys(behavior, upper)) } : {}),
    ...(conditions?.length ? { [CONDITIONS]: JSON.stringify(conditions) } : {}),
  };
  return {
    ...object,
    apiVersion: 'autoscaling/v1',
    metadata: { ...metadata, annotations: undefinedIfEmpty(annotations) },
    spec: { ...rest, ...(share === undefined ? {} : { targetCPUUtilizationPercentage: share }) },
    status: {
      currentReplicas: 0,
      desiredReplicas: 0,
      ...counts,
      ...(currentShare === undefined ? {} : { currentCPUUtilizationPercentage: currentShare }),
    },
  };
}

/** The rules of v2 apply only to the stored form. They modify only the parts that the conversion has created. */
function toDefaultedStored(object: AutoscalerV1): KubeObject {
  const stored = toStored(object);
  horizontalPodAutoscaler.applyDefaults(stored);
  return stored;
}

export const horizontalPodAutoscalerV1: KindDefinition = {
  ...horizontalPodAutoscaler,
  version: 'v1',
  schema: 'io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler',
  conversion: { toStored, fromStored },
  applyDefaults(object: AutoscalerV1) {
    const defaulted = fromStored(toDefaultedStored(object))['spec'];
    const hasMetrics = toStored(object)['spec'].metrics !== undefined;
    object.spec = hasMetrics ? { ...object.spec, minReplicas: defaulted.minReplicas } : defaulted;
  },
  validate: (object) => horizontalPodAutoscaler.validate(toDefaultedStored(object)),
  cells: (object, nowMs) => horizontalPodAutoscaler.cells(toStored(object), nowMs),
};
