import type {
  IExternalMetricSource,
  IMetricSpec,
  IMetricStatus,
  IMetricValueStatus,
  IPodsMetricSource,
  IResourceMetricSource,
} from '../../api/autoscaling-v2.js';
import type { Input } from '../input.js';

/** Formats a HorizontalPodAutoscaler's metrics for `kubectl get`, each as `current/target`. */
const UNKNOWN = '<unknown>';
const SHOWN_MAX = 2;

/** The text for a metric of the pods' own resources: `cpu: 50%/80%`. */
function resourceText(
  { name, target = {} }: Input<IResourceMetricSource>,
  current: Input<IMetricValueStatus> | undefined,
): string {
  if (target.averageValue !== undefined) {
    return `${name}: ${current ? (current.averageValue ?? '0') : UNKNOWN}/${target.averageValue}`;
  }
  const percent = (share: number | undefined, without: string) => (share === undefined ? without : `${share}%`);
  return `${name}: ${percent(current?.averageUtilization, UNKNOWN)}/${percent(target.averageUtilization, '<auto>')}`;
}

/** The text for any other metric, as a total or per pod. */
function valueText(
  { target = {} }: Input<IExternalMetricSource>,
  current: Input<IMetricValueStatus> | undefined,
): string {
  if (target.averageValue !== undefined) return `${current?.averageValue ?? UNKNOWN}/${target.averageValue} (avg)`;
  return `${current ? (current.value ?? '0') : UNKNOWN}/${target.value ?? '0'}`;
}

function podsText({ target = {} }: Input<IPodsMetricSource>, current: Input<IMetricValueStatus> | undefined): string {
  return `${current ? (current.averageValue ?? '0') : UNKNOWN}/${target.averageValue ?? '0'}`;
}

function metricText(metric: Input<IMetricSpec>, status: Input<IMetricStatus> = {}): string {
  const { resource, containerResource, pods, object, external } = metric;
  switch (metric.type) {
    case 'Resource':
      return resourceText(resource ?? {}, status.resource?.current);
    case 'ContainerResource':
      return resourceText(containerResource ?? {}, status.containerResource?.current);
    case 'Pods':
      return podsText(pods ?? {}, status.pods?.current);
    case 'Object':
      return valueText(object ?? {}, status.object?.current);
    case 'External':
      return valueText(external ?? {}, status.external?.current);
    default:
      return '<unknown type>';
  }
}

export function metricsText(
  metrics: readonly Input<IMetricSpec>[] = [],
  statuses: readonly Input<IMetricStatus>[] | null = [],
): string {
  if (metrics.length === 0) return '<none>';
  const shown = metrics.slice(0, SHOWN_MAX).map((metric, i) => metricText(metric, statuses?.[i]));
  const more = metrics.length - SHOWN_MAX;
  return shown.join(', ') + (more > 0 ? ` + ${more} more...` : '');
}
