/** Reads the metrics of a workload's pods from the member's metrics APIs, for an autoscaler at the hub. */
import { meteredPodsView } from '../../../actors/controllers/autoscaling/metered-pod.js';
import { BadRequestError } from '../../../schemas/errors.js';
import {
  MEASURED_PODS_MAX,
  type MeasuredPod,
  type MemberMetrics,
  type MetricsRequest,
} from '../../../schemas/federation/member-metrics.js';
import { parseDurationMs } from '../../../schemas/go/duration.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { milliOf } from '../../../schemas/meta/quantity.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { MemberApi } from './member-api.js';
import { messageOf } from './work-status.js';

const CUSTOM_API = '/apis/custom.metrics.k8s.io';

interface ContainerMetrics {
  readonly name: string;
  readonly usage?: { readonly cpu?: string; readonly memory?: string };
}

async function itemsAt(api: MemberApi, path: string): Promise<KubeObject[]> {
  return ((await api.read(path)) as { readonly items?: KubeObject[] }).items ?? [];
}

export async function measurePods(api: MemberApi, request: MetricsRequest): Promise<MemberMetrics> {
  const { namespace, selector, needsUsage, queries } = request;
  const prefix = `/namespaces/${encodeURIComponent(namespace)}/`;
  if ([prefix, ...queries].some((path) => !path.startsWith(prefix) || /\/(\.|%2e){1,2}([/?]|$)/i.test(path)))
    throw new BadRequestError('a query for metrics must stay within its namespace');
  const selected = `${prefix}pods?labelSelector=${encodeURIComponent(selector)}`;
  const [pods, usages, results] = await Promise.all([
    itemsAt(api, `/api/v1${selected}`),
    needsUsage ? itemsAt(api, `/apis/metrics.k8s.io/v1beta1${selected}`).catch(messageOf) : [],
    Promise.all(queries.map((path) => readCustom(api, path).catch((error: unknown) => ({ error: messageOf(error) })))),
  ]);
  const byName = new Map(typeof usages === 'string' ? [] : usages.map((one) => [one.metadata.name, one]));
  const live = pods.filter(({ metadata, status }) => !metadata.deletionTimestamp && status?.phase !== 'Failed');
  return {
    pods: live.slice(0, MEASURED_PODS_MAX).map((pod) => measuredPodOf(pod, byName.get(pod.metadata.name))),
    usageError: typeof usages === 'string' ? usages : undefined,
    results,
  };
}

async function readCustom(api: MemberApi, path: string): Promise<MemberMetrics['results'][number]> {
  const items = await itemsAt(api, `${CUSTOM_API}/v1beta2${path}`).catch((error: unknown) => {
    if ((error as { code?: unknown }).code !== 404) throw error;
    return itemsAt(api, `${CUSTOM_API}/v1beta1${path}`);
  });
  const valueOf = ({ describedObject, value }: KubeObject) => ({
    name: describedObject?.name ?? '',
    milli: milliOf(value),
  });
  return { values: items.slice(0, MEASURED_PODS_MAX).map(valueOf) };
}

function measuredPodOf(pod: KubeObject, metrics: KubeObject | undefined): MeasuredPod {
  const { name, phase, startedMs, ready, containers, podRequests } = meteredPodsView.project(pod, '')!;
  const usage = metrics && {
    timeMs: parseTime(metrics['timestamp']),
    windowMs: parseDurationMs(metrics['window'] ?? '') ?? 0,
    containers: (metrics['containers'] ?? []).map((container: ContainerMetrics) => ({
      name: container.name,
      cpuNanoCores: milliOf(container.usage?.cpu ?? 0) * 1e6,
      memoryBytes: milliOf(container.usage?.memory ?? 0) / 1e3,
    })),
  };
  return { name, phase, startedMs, ready, containers: containers as MeasuredPod['containers'], podRequests, usage };
}
