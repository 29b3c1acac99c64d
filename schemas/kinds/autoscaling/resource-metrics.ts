/** metrics.k8s.io: resource usage of nodes and pods. It is measured on request and never stored. */
import type { MeasuredWindow, NodeUsage, PodUsage, ResourceUsage } from '../../messages/node-usage.js';
import type { KubeObject } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import { column, defineKind, type KindDraft, NAME_COLUMN } from '../define-kind.js';
import type { HasMetadata } from '../input.js';
import { DISK_AVAILABLE, DISK_CAPACITY } from './disk-annotations.js';

type Usage = ReturnType<typeof usageOf>;
type Metrics = HasMetadata & { apiVersion: string; kind: string; window: string };
type NodeMetrics = Metrics & { usage: Usage };
type PodMetrics = Metrics & { containers: { name: string; usage: Usage }[] };

const COMMON: Pick<KindDraft, 'group' | 'stored' | 'verbs' | 'singular' | 'validate' | 'columns'> = {
  group: 'metrics.k8s.io',
  stored: false,
  verbs: ['get', 'list'],
  singular: '',
  validate: () => [],
  columns: [
    NAME_COLUMN,
    column('cpu', 'Average CPU usage over the window.'),
    column('memory', 'Memory working set.'),
    column('window', 'Length of the measurement window.'),
  ],
};

const parseAmount = (quantity: string): number => Number.parseInt(quantity, 10);

const nodeMetrics = (version: string) =>
  defineKind<NodeMetrics>({
    ...COMMON,
    version,
    kind: 'NodeMetrics',
    plural: 'nodes',
    namespaced: false,
    schema: `io.k8s.metrics.pkg.apis.metrics.${version}.NodeMetrics`,
    cells: ({ metadata, usage, window }) => [metadata.name, usage.cpu, usage.memory, window],
  });

const podMetrics = (version: string) =>
  defineKind<PodMetrics>({
    ...COMMON,
    version,
    kind: 'PodMetrics',
    plural: 'pods',
    schema: `io.k8s.metrics.pkg.apis.metrics.${version}.PodMetrics`,
    cells: ({ metadata, containers, window }) => {
      const sum = (resource: keyof Usage) =>
        containers.reduce((total, { usage }) => total + parseAmount(usage[resource]), 0);
      return [metadata.name, `${sum('cpu')}n`, `${sum('memory')}Ki`, window];
    },
  });

/** The two versions have the same fields. Discovery prefers the first, as the gateways of 0.3.0 do. */
export const metricsKinds = ['v1beta1', 'v1'].flatMap((version) => [nodeMetrics(version), podMetrics(version)]);

interface Measured {
  readonly name: string;
  readonly namespace?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** As metrics-server writes them: `12345n`, and whole Ki. */
const usageOf = ({ cpuNanoCores, memoryBytes }: ResourceUsage) => ({
  cpu: `${cpuNanoCores}n`,
  memory: `${Math.floor(memoryBytes / 1024)}Ki`,
});

function commonOf({ name, namespace, labels }: Measured, { timeMs, windowMs }: MeasuredWindow, kind: string) {
  const timestamp = formatTime(timeMs);
  const otherMetadata = {
    ...(namespace ? { namespace } : {}),
    creationTimestamp: timestamp,
    ...(labels ? { labels } : {}),
  };
  // Omits the fields that only stored objects have.
  const metadata = { name, ...otherMetadata } as KubeObject['metadata'];
  return { kind, apiVersion: 'metrics.k8s.io/v1beta1', metadata, timestamp, window: `${Math.round(windowMs) / 1000}s` };
}

export function nodeMetricsOf(node: Measured, usage: NodeUsage): KubeObject {
  const metrics = { ...commonOf(node, usage, 'NodeMetrics'), usage: usageOf(usage) };
  const { disk } = usage;
  if (!disk) return metrics;
  const annotations = { [DISK_AVAILABLE]: String(disk.availableBytes), [DISK_CAPACITY]: String(disk.capacityBytes) };
  return { ...metrics, metadata: { ...metrics.metadata, annotations } };
}

export function podMetricsOf(pod: Measured, usage: PodUsage): KubeObject {
  const containers = usage.containers.map((container) => ({ name: container.name, usage: usageOf(container) }));
  return { ...commonOf(pod, usage, 'PodMetrics'), containers };
}
