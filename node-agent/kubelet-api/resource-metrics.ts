/** Renders `/metrics/resource`, which metrics-server scrapes. Pure. */
import type { NodeSample, PodSample, Sampled } from './node-sample.js';
import { type Family, labelText, metricsText, type Point } from '../../runtime/metrics/prometheus-text.js';

type Measure = (sampled: Sampled) => number;

const cpu: Measure = ({ usage }) => usage.cpuSeconds;
const memory: Measure = ({ usage }) => usage.workingSetBytes;
const swap: Measure = ({ usage }) => usage.swapBytes;
const startTime: Measure = ({ startedAtMs }) => startedAtMs / 1000;

/** Names and labels match the kubelet's. As in the kubelet, usage values carry the time of measurement. */
export function resourceMetrics(sample: NodeSample): string {
  const { timeMs } = sample;
  const containers = pointsOf(
    sample.pods.flatMap((pod) => pod.containers.map((container) => [labelsOf(pod, container.state.name), container])),
  );
  const pods = pointsOf(sample.pods.map((pod) => [labelsOf(pod), pod]));
  const node = pointsOf([['', sample]]);
  const counter = (name: string, help: string, points: Point[]): Family => ({
    name,
    help,
    type: 'counter',
    points,
    timeMs,
  });
  const gauge = (name: string, help: string, points: Point[]): Family => ({
    name,
    help,
    type: 'gauge',
    points,
    timeMs,
  });
  const failed = [{ labels: '', value: 0 }];
  return metricsText([
    counter('container_cpu_usage_seconds_total', 'Cumulative CPU time of the container, in seconds', containers(cpu)),
    gauge('container_memory_working_set_bytes', 'Memory working set of the container, in bytes', containers(memory)),
    gauge('container_swap_usage_bytes', 'Swap usage of the container, in bytes', containers(swap)),
    {
      ...gauge('container_start_time_seconds', 'Start time of the container, in Unix seconds', containers(startTime)),
      timeMs: undefined,
    },
    counter('node_cpu_usage_seconds_total', 'Cumulative CPU time of the node, in seconds', node(cpu)),
    gauge('node_memory_working_set_bytes', 'Memory working set of the node, in bytes', node(memory)),
    gauge('node_swap_usage_bytes', 'Swap usage of the node, in bytes', node(swap)),
    counter('pod_cpu_usage_seconds_total', 'Cumulative CPU time of the pod, in seconds', pods(cpu)),
    gauge('pod_memory_working_set_bytes', 'Memory working set of the pod, in bytes', pods(memory)),
    gauge('pod_swap_usage_bytes', 'Swap usage of the pod, in bytes', pods(swap)),
    { ...gauge('resource_scrape_error', '1 if usage could not be read', failed), timeMs: undefined },
    { ...gauge('scrape_error', '1 if usage could not be read', failed), timeMs: undefined },
  ]);
}

function labelsOf({ pod: { metadata } }: PodSample, container?: string): string {
  const pod = { namespace: metadata.namespace ?? '', pod: metadata.name };
  return labelText(container === undefined ? pod : { container, ...pod });
}

const pointsOf =
  (all: readonly (readonly [labels: string, sampled: Sampled])[]) =>
  (measure: Measure): Point[] =>
    all.map(([labels, sampled]) => ({ labels, value: measure(sampled) }));
