/**
 * Converts Docker's container statistics, for machines whose cgroups cannot be read locally, such as Docker Desktop's
 * VM. Pure.
 */
import type { ContainerStats } from 'dockerode';
import type { ContainerUsage } from '../container-runtime.js';
import type { DiskTraffic, MemoryDetails, NetworkTraffic, PacketCounts, Usage } from '../../cgroups/usage.js';

/** The kernel's `memory.stat`, whose keys differ between cgroup versions. */
type Values = Readonly<Record<string, number>>;

/** cgroup v2 omits some fields. */
type MemoryStats = Partial<ContainerStats['memory_stats']>;

export function engineStats(stats: ContainerStats): ContainerUsage {
  const { cpu_usage: cpu, throttling_data: throttling } = stats.cpu_stats;
  const counters: MemoryStats = stats.memory_stats;
  const { usage: memoryBytes = 0 } = counters;
  const memory: Values = { ...counters.stats };
  const inactive = memory['total_inactive_file'] ?? memory['inactive_file'] ?? 0;
  const processes = stats.pids_stats?.current ?? 0;
  const usage: Usage = {
    cpuSeconds: cpu.total_usage / 1e9,
    memoryBytes,
    workingSetBytes: Math.max(0, memoryBytes - inactive),
    rssBytes: memory['total_rss'] ?? memory['anon'] ?? 0,
    swapBytes: memory['total_swap'] ?? 0,
    details: {
      cpuUserSeconds: cpu.usage_in_usermode / 1e9,
      cpuSystemSeconds: cpu.usage_in_kernelmode / 1e9,
      throttling: {
        periods: throttling.periods,
        throttledPeriods: throttling.throttled_periods,
        throttledSeconds: throttling.throttled_time / 1e9,
      },
      memory: memoryOf(counters, memory),
      processes,
      threads: processes,
      disks: disksOf(stats),
    },
  };
  return { usage, network: networkOf(stats) };
}

function memoryOf({ max_usage: peakBytes = 0, failcnt = 0 }: MemoryStats, memory: Values): MemoryDetails {
  const value = (name: string, other = name) => memory[`total_${name}`] ?? memory[other] ?? 0;
  return {
    cacheBytes: value('cache', 'file'),
    mappedFileBytes: value('mapped_file', 'file_mapped'),
    activeFileBytes: value('active_file'),
    inactiveFileBytes: value('inactive_file'),
    peakBytes,
    limitHits: failcnt,
    pageFaults: value('pgfault'),
    majorPageFaults: value('pgmajfault'),
    oomKills: 0,
  };
}

function disksOf({ blkio_stats: stats }: ContainerStats): DiskTraffic[] {
  const bytes = stats?.io_service_bytes_recursive ?? [];
  const operations = stats?.io_serviced_recursive ?? [];
  const numbers = new Set(bytes.map(({ major, minor }) => `${major}:${minor}`));
  const sum = (entries: typeof bytes, device: string, wanted: string) =>
    entries.find(({ major, minor, op }) => `${major}:${minor}` === device && op.toLowerCase() === wanted)?.value ?? 0;
  return Array.from(numbers, (device) => ({
    device,
    readBytes: sum(bytes, device, 'read'),
    writtenBytes: sum(bytes, device, 'write'),
    reads: sum(operations, device, 'read'),
    writes: sum(operations, device, 'write'),
  }));
}

function networkOf({ networks }: ContainerStats): NetworkTraffic[] {
  const counts = (bytes: number, packets: number, errors: number, dropped: number): PacketCounts => {
    return { bytes, packets, errors, dropped };
  };
  return Object.entries(networks ?? {}).map(([name, all]) => ({
    name,
    received: counts(all.rx_bytes, all.rx_packets, all.rx_errors, all.rx_dropped),
    sent: counts(all.tx_bytes, all.tx_packets, all.tx_errors, all.tx_dropped),
  }));
}
