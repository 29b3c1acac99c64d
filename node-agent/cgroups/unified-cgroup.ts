/** Reads the usage of one v2 cgroup, which has all its files in one directory. */
import { type DiskCounts, ioStatOf, lineCountOf, valuesOf } from './cgroup-files.js';
import type { Pressure, Usage, UsageDetails } from './usage.js';

/** Returns a file's contents, or an empty string if the file is missing. */
export type ReadFile = (file: string) => string;

export type NameDisks = (counts: ReadonlyMap<string, DiskCounts>) => UsageDetails['disks'];

export function unifiedUsage(read: ReadFile, nameDisks: NameDisks, withDetails: boolean): Usage {
  const cpu = valuesOf(read('cpu.stat'));
  const memory = valuesOf(read('memory.stat'));
  const memoryBytes = Number(read('memory.current'));
  return {
    cpuSeconds: cpu('usage_usec') / 1e6,
    memoryBytes,
    workingSetBytes: Math.max(0, memoryBytes - memory('inactive_file')),
    rssBytes: memory('anon'),
    swapBytes: Number(read('memory.swap.current')),
    details: withDetails ? detailsOf(read, nameDisks, cpu, memory) : undefined,
  };
}

type Values = ReturnType<typeof valuesOf>;

function detailsOf(read: ReadFile, nameDisks: NameDisks, cpu: Values, memory: Values): UsageDetails {
  return {
    cpuUserSeconds: cpu('user_usec') / 1e6,
    cpuSystemSeconds: cpu('system_usec') / 1e6,
    throttling: {
      periods: cpu('nr_periods'),
      throttledPeriods: cpu('nr_throttled'),
      throttledSeconds: cpu('throttled_usec') / 1e6,
    },
    memory: memoryOf(read, memory),
    processes: lineCountOf(read('cgroup.procs')),
    threads: Number(read('pids.current')),
    disks: nameDisks(ioStatOf(read('io.stat'))),
    pressure: pressureOf(read),
  };
}

function memoryOf(read: ReadFile, memory: Values): UsageDetails['memory'] {
  const events = valuesOf(read('memory.events'));
  return {
    cacheBytes: memory('file'),
    mappedFileBytes: memory('file_mapped'),
    activeFileBytes: memory('active_file'),
    inactiveFileBytes: memory('inactive_file'),
    peakBytes: Number(read('memory.peak')),
    limitHits: events('max'),
    pageFaults: memory('pgfault'),
    majorPageFaults: memory('pgmajfault'),
    oomKills: events('oom_kill'),
  };
}

function pressureOf(read: ReadFile): UsageDetails['pressure'] {
  const [cpu, memory, io] = ['cpu', 'memory', 'io'].map((name) => waitsOf(read(`${name}.pressure`)));
  return cpu && memory && io ? { cpu, memory, io } : undefined;
}

/** Parses a pressure (PSI) file: `some avg10=0.00 … total=5` and `full …`. Totals are in microseconds. */
function waitsOf(text: string): Pressure | undefined {
  const seconds = (which: string) => Number(new RegExp(`^${which} .*total=(\\d+)`, 'm').exec(text)?.[1] ?? 0) / 1e6;
  return text === '' ? undefined : { waitingSeconds: seconds('some'), stalledSeconds: seconds('full') };
}
