/** Reads the usage of one v1 cgroup, which has a directory under each controller. */
import { lineCountOf, throttleStatOf, valuesOf } from './cgroup-files.js';
import type { NameDisks } from './unified-cgroup.js';
import type { Usage, UsageDetails } from './usage.js';

/** Returns a file's contents, or an empty string if the file is missing. */
export type ReadControllerFile = (controller: string, file: string) => string;

export function legacyUsage(read: ReadControllerFile, nameDisks: NameDisks, withDetails: boolean): Usage {
  const memory = valuesOf(read('memory', 'memory.stat'));
  const memoryBytes = Number(read('memory', 'memory.usage_in_bytes'));
  return {
    cpuSeconds: Number(read('cpuacct', 'cpuacct.usage')) / 1e9,
    memoryBytes,
    workingSetBytes: Math.max(0, memoryBytes - memory('total_inactive_file')),
    rssBytes: memory('total_rss'),
    swapBytes: memory('total_swap'),
    details: withDetails ? detailsOf(read, nameDisks, memory) : undefined,
  };
}

type Values = ReturnType<typeof valuesOf>;

function detailsOf(read: ReadControllerFile, nameDisks: NameDisks, memory: Values): UsageDetails {
  const cpu = valuesOf(read('cpu', 'cpu.stat'));
  const disk = (what: string) =>
    read('blkio', `blkio.throttle.${what}_recursive`) || read('blkio', `blkio.throttle.${what}`);
  return {
    cpuUserSeconds: Number(read('cpuacct', 'cpuacct.usage_user')) / 1e9,
    cpuSystemSeconds: Number(read('cpuacct', 'cpuacct.usage_sys')) / 1e9,
    throttling: {
      periods: cpu('nr_periods'),
      throttledPeriods: cpu('nr_throttled'),
      throttledSeconds: cpu('throttled_time') / 1e9,
    },
    memory: memoryOf(read, memory),
    processes: lineCountOf(read('memory', 'cgroup.procs')),
    threads: Number(read('pids', 'pids.current')),
    disks: nameDisks(throttleStatOf(disk('io_service_bytes'), disk('io_serviced'))),
  };
}

const memoryOf = (read: ReadControllerFile, memory: Values): UsageDetails['memory'] => ({
  cacheBytes: memory('total_cache'),
  mappedFileBytes: memory('total_mapped_file'),
  activeFileBytes: memory('total_active_file'),
  inactiveFileBytes: memory('total_inactive_file'),
  peakBytes: Number(read('memory', 'memory.max_usage_in_bytes')),
  limitHits: Number(read('memory', 'memory.failcnt')),
  pageFaults: memory('total_pgfault'),
  majorPageFaults: memory('total_pgmajfault'),
  oomKills: valuesOf(read('memory', 'memory.oom_control'))('oom_kill'),
});
