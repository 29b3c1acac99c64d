/** Renders `/metrics`, `/metrics/slis` and `/metrics/probes`: the node agent's own metrics, under the kubelet's names. Pure. */
import type { ProbeCount } from '../probes/probe-counts.js';
import type { KnownPod } from './node-sample.js';
import { type Family, gauge, labelText, metricsText, point } from '../../runtime/metrics/prometheus-text.js';
import type { ClaimedVolume } from './volume-usage.js';

/** Statistics of the process that runs the node agent. */
export interface ProcessFacts {
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
  readonly startedAtMs: number;
}

export function agentMetrics(
  nodeName: string,
  pods: readonly KnownPod[],
  volumes: readonly ClaimedVolume[],
  { cpuSeconds, memoryBytes, startedAtMs }: ProcessFacts,
): string {
  const [running, states] = countsOf(pods);
  return metricsText([
    gauge('kubelet_node_name', 'The name of the node. Always 1.', [point(1, { node: nodeName })]),
    gauge(
      'kubelet_running_containers',
      'Number of containers by state.',
      Array.from(states, ([state, count]) => point(count, { container_state: state })),
    ),
    gauge('kubelet_running_pods', 'Number of pods with a running container.', [point(running)]),
    ...volumeFamilies(volumes),
    {
      ...gauge('process_cpu_seconds_total', 'Cumulative CPU time of the process, in seconds.', [point(cpuSeconds)]),
      type: 'counter',
    },
    gauge('process_resident_memory_bytes', 'Resident memory of the process, in bytes.', [point(memoryBytes)]),
    gauge('process_start_time_seconds', 'Start time of the process, in Unix seconds.', [point(startedAtMs / 1000)]),
  ]);
}

function countsOf(pods: readonly KnownPod[]): [running: number, states: ReadonlyMap<string, number>] {
  const states = new Map<string, number>();
  let running = 0;
  for (const known of pods) {
    const containers = known.pod.spec.containers.map(({ name }) => known.container(name)?.current.state);
    if (containers.includes('running')) running++;
    for (const state of containers) if (state) states.set(state, (states.get(state) ?? 0) + 1);
  }
  return [running, states];
}

/** Reports each claim once, even if several pods use it. */
function volumeFamilies(volumes: readonly ClaimedVolume[]): Family[] {
  const claims = new Map(
    volumes.map((volume) => {
      const namespace = volume.pod.metadata.namespace ?? '';
      return [labelText({ namespace, persistentvolumeclaim: volume.claim }), volume];
    }),
  );
  const family = (name: string, help: string, valueOf: (volume: ClaimedVolume) => number | undefined) =>
    gauge(
      `kubelet_volume_stats_${name}`,
      help,
      [...claims].flatMap(([labels, volume]) => {
        const value = valueOf(volume);
        return value === undefined ? [] : { labels, value };
      }),
    );
  return [
    family('capacity_bytes', 'Capacity of the volume, in bytes.', ({ disk }) => disk.capacityBytes),
    family('available_bytes', 'Free bytes of the volume.', ({ disk }) => disk.availableBytes),
    family('used_bytes', 'Bytes in use on the volume.', ({ used }) => used?.bytes),
    family('inodes', 'Total inodes of the volume.', ({ disk }) => disk.inodes),
    family('inodes_free', 'Free inodes of the volume.', ({ disk }) => disk.inodesFree),
    family('inodes_used', 'Inodes in use on the volume.', ({ used }) => used?.files),
  ];
}

/** The agent's only health check is that it responds. */
export const healthMetrics = (startedAtMs: number): string =>
  metricsText([
    gauge('kubernetes_healthcheck', 'Whether a health check passes.', [point(1, { name: 'ping', type: 'healthz' })]),
    gauge('process_start_time_seconds', 'Start time of the process, in Unix seconds.', [point(startedAtMs / 1000)]),
  ]);

const RESULTS = { success: 'successful', failure: 'failed', errored: 'unknown' } as const;

export function probeMetrics(pods: readonly KnownPod[]): string {
  const points = pods.flatMap(({ pod: { metadata }, probeCounts = [] }) =>
    Array.from(probeCounts, ({ container, type, result, count }: ProbeCount) => {
      const pod = { namespace: metadata.namespace ?? '', pod: metadata.name, pod_uid: metadata.uid };
      return point(count, { container, ...pod, probe_type: type, result: RESULTS[result] });
    }),
  );
  return metricsText([{ name: 'prober_probe_total', help: 'Number of probes by result.', type: 'counter', points }]);
}
