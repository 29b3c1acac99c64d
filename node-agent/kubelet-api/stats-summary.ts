/** Renders `/stats/summary`: a node sample in the kubelet's stats/v1alpha1 Summary format. Pure. */
import { formatTime } from '../../schemas/meta/time.js';
import type { ContainerSample, NodeSample, PodSample, Sampled } from './node-sample.js';
import type { DiskUsage, NetworkTraffic } from '../cgroups/usage.js';
import type { ClaimedVolume } from './volume-usage.js';

function cpuAndMemory({ usage, cpuNanoCores }: Sampled, time: string) {
  const { cpuSeconds, memoryBytes, workingSetBytes, rssBytes, swapBytes, details } = usage;
  const { pageFaults = 0, majorPageFaults = 0 } = details?.memory ?? {};
  return {
    cpu: {
      time,
      ...(cpuNanoCores === undefined ? {} : { usageNanoCores: cpuNanoCores }),
      usageCoreNanoSeconds: Math.round(cpuSeconds * 1e9),
    },
    memory: { time, usageBytes: memoryBytes, workingSetBytes, rssBytes, pageFaults, majorPageFaults },
    swap: { time, swapUsageBytes: swapBytes },
  };
}

function fileSystem({ capacityBytes, availableBytes, inodes, inodesFree }: DiskUsage, time: string): object {
  const usedBytes = capacityBytes - availableBytes;
  return { time, availableBytes, capacityBytes, usedBytes, inodesFree, inodes, inodesUsed: inodes - inodesFree };
}

/** As in the kubelet, the first interface's counters are inlined, and `interfaces` lists all of them. */
function networkOf(all: readonly NetworkTraffic[], time: string): object {
  const interfaces = all.map(({ name, received, sent }) => ({
    name,
    rxBytes: received.bytes,
    rxErrors: received.errors,
    txBytes: sent.bytes,
    txErrors: sent.errors,
  }));
  return interfaces.length === 0 ? {} : { network: { time, ...interfaces[0], interfaces } };
}

const containerOf = (sample: ContainerSample, time: string): object => ({
  name: sample.state.name,
  startTime: formatTime(sample.startedAtMs),
  ...cpuAndMemory(sample, time),
});

function podOf(sample: PodSample, volumes: readonly ClaimedVolume[], time: string): object {
  const { name, namespace, uid } = sample.pod.metadata;
  const processes = sample.containers.reduce((sum, { usage }) => sum + (usage.details?.processes ?? 0), 0);
  const claimed = volumes.filter(({ pod }) => pod.metadata.uid === uid);
  const volume = claimed.map((claim) => {
    const used = { usedBytes: claim.used?.bytes, inodesUsed: claim.used?.files };
    return { ...fileSystem(claim.disk, time), ...used, name: claim.name, pvcRef: { name: claim.claim, namespace } };
  });
  return {
    podRef: { name, namespace, uid },
    startTime: formatTime(sample.startedAtMs),
    containers: sample.containers.map((container) => containerOf(container, time)),
    ...cpuAndMemory(sample, time),
    ...networkOf(sample.network, time),
    ...(volume.length > 0 ? { volume } : {}),
    ...(processes > 0 ? { process_stats: { process_count: processes } } : {}),
  };
}

/** Omit `volumes` to report only CPU and memory. */
export function statsSummary(nodeName: string, sample: NodeSample, volumes?: readonly ClaimedVolume[]): object {
  const time = formatTime(sample.timeMs);
  const disk = fileSystem(sample.disk, time);
  const { cpu, memory, swap } = cpuAndMemory(sample, time);
  const availableBytes = Math.max(0, sample.machine.memoryBytes - sample.usage.workingSetBytes);
  return {
    node: {
      nodeName,
      startTime: formatTime(sample.startedAtMs),
      cpu,
      memory: { ...memory, availableBytes },
      swap,
      ...(volumes
        ? { ...networkOf(sample.network, time), fs: disk, runtime: { imageFs: disk, containerFs: disk } }
        : {}),
    },
    pods: sample.pods.map((pod) => podOf(pod, volumes ?? [], time)),
  };
}
