/** Reads the counters that the usage history records. */
import { valuesOf } from './cgroup-files.js';
import type { ReadControllerFile } from './legacy-cgroup.js';
import type { Counters, PodCounters, PodUsage, Usage } from './usage.js';

/** Returns undefined if the cgroup is gone. */
export function readCounters(read: ReadControllerFile, isUnified: boolean): Counters | undefined {
  const cpu = valuesOf(read('cpu', 'cpu.stat'));
  const cpuSeconds = isUnified ? cpu('usage_usec') / 1e6 : Number(read('cpuacct', 'cpuacct.usage')) / 1e9;
  const inactiveBytes = valuesOf(read('memory', 'memory.stat'))(isUnified ? 'inactive_file' : 'total_inactive_file');
  // Read last, so that it shows whether the cgroup existed throughout.
  const memory = read('memory', isUnified ? 'memory.current' : 'memory.usage_in_bytes');
  if (memory === '') return undefined;
  const workingSetBytes = Math.max(0, Number(memory) - inactiveBytes);
  return { cpuSeconds, workingSetBytes, periods: cpu('nr_periods'), throttledPeriods: cpu('nr_throttled') };
}

/** For sources that report everything at once. */
export function toPodCounters({ containers, network }: PodUsage): PodCounters {
  const countersOf = ({ cpuSeconds, workingSetBytes, details }: Usage): Counters => {
    const { periods = 0, throttledPeriods = 0 } = details?.throttling ?? {};
    return { cpuSeconds, workingSetBytes, periods, throttledPeriods };
  };
  return { containers: containers.map((usage) => (usage.memoryBytes > 0 ? countersOf(usage) : undefined)), network };
}
