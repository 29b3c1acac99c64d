/** cAdvisor's metric families for CPU, memory and processes. Pure. */
import type { ContainerResources } from '../containers/container-runtime.js';
import { constant, counter, detailed, gauge, type MeasuredFamily, type ReadDetails } from './measured-family.js';
import type { MemoryDetails, UsageDetails } from '../cgroups/usage.js';

/** Throttling is reported only for containers with a CPU limit. */
const ofThrottling = (name: string, help: string, key: keyof UsageDetails['throttling']): MeasuredFamily =>
  counter(`cpu_cfs_${name}_total`, help, ({ usage, resources }) => {
    return resources?.cpuQuotaMicros ? usage?.details?.throttling[key] : undefined;
  });

const cpu: readonly MeasuredFamily[] = [
  counter('cpu_usage_seconds_total', 'CPU time used.', ({ usage }) => usage && [['cpu="total"', usage.cpuSeconds]]),
  counter(
    'cpu_user_seconds_total',
    'CPU time used outside of the kernel.',
    detailed((all) => all.cpuUserSeconds),
  ),
  counter(
    'cpu_system_seconds_total',
    'CPU time used in the kernel.',
    detailed((all) => all.cpuSystemSeconds),
  ),
  ofThrottling('periods', 'Periods in which it ran with a CPU limit.', 'periods'),
  ofThrottling('throttled_periods', 'Periods in which it reached its CPU limit.', 'throttledPeriods'),
  ofThrottling('throttled_seconds', 'Time that it waited because of its CPU limit.', 'throttledSeconds'),
];

const ofMemory = (name: string, help: string, key: keyof MemoryDetails, make = gauge): MeasuredFamily =>
  make(
    `memory_${name}`,
    help,
    detailed(({ memory: all }) => all[key]),
  );

const faultsOf: ReadDetails = ({ memory: { pageFaults, majorPageFaults } }) => [
  ['failure_type="pgfault",scope="hierarchy"', pageFaults],
  ['failure_type="pgmajfault",scope="hierarchy"', majorPageFaults],
];

const memory: readonly MeasuredFamily[] = [
  gauge('memory_usage_bytes', 'Memory in use, with cached files.', ({ usage }) => usage?.memoryBytes),
  gauge('memory_working_set_bytes', 'Memory that must stay.', ({ usage }) => usage?.workingSetBytes),
  gauge('memory_rss', 'Memory that belongs to no file.', ({ usage }) => usage?.rssBytes),
  gauge('memory_swap', 'Swap in use.', ({ usage }) => usage?.swapBytes),
  ofMemory('cache', 'Memory that caches files.', 'cacheBytes'),
  ofMemory('mapped_file', 'Memory in which files are mapped.', 'mappedFileBytes'),
  ofMemory('total_active_file_bytes', 'Cached files that are in use.', 'activeFileBytes'),
  ofMemory('total_inactive_file_bytes', 'Cached files that are not in use.', 'inactiveFileBytes'),
  ofMemory('max_usage_bytes', 'The most memory that was ever in use.', 'peakBytes'),
  ofMemory('failcnt', 'How often the memory limit was reached.', 'limitHits', counter),
  counter('memory_failures_total', 'Page faults.', detailed(faultsOf)),
  counter('oom_events_total', 'Processes killed because no memory was left.', ({ usage, oomKills }) => {
    return oomKills ?? usage?.details?.memory.oomKills;
  }),
];

const pressure: readonly MeasuredFamily[] = (['cpu', 'memory', 'io'] as const).flatMap((resource) => [
  counter(
    `pressure_${resource}_waiting_seconds_total`,
    `Time in which some processes waited for ${resource}.`,
    detailed((all) => all.pressure?.[resource].waitingSeconds),
  ),
  counter(
    `pressure_${resource}_stalled_seconds_total`,
    `Time in which all processes waited for ${resource}.`,
    detailed((all) => all.pressure?.[resource].stalledSeconds),
  ),
]);

const ofSpec = (name: string, help: string, valueOf: (resources: ContainerResources) => number | undefined) =>
  constant(`spec_${name}`, help, ({ resources }) => resources && valueOf(resources));

const seconds = (ms: number) => Math.floor(ms / 1000);

const others: readonly MeasuredFamily[] = [
  gauge('last_seen', 'When it was seen last.', ({ usage, timeMs }) => usage && seconds(timeMs)),
  gauge(
    'processes',
    'Processes.',
    detailed((all) => all.processes || undefined),
  ),
  gauge(
    'threads',
    'Threads.',
    detailed((all) => all.threads || undefined), // There is no count for the whole machine.
  ),
  constant('start_time_seconds', 'When it was started, since 1970.', ({ startedAtMs }) => {
    return startedAtMs === undefined ? undefined : seconds(startedAtMs);
  }),
  ofSpec('cpu_shares', 'Its share of a busy CPU.', ({ cpuShares }) => cpuShares),
  ofSpec('cpu_period', 'The microseconds over which its CPU limit counts.', ({ cpuPeriodMicros = 100_000 }) => {
    return cpuPeriodMicros;
  }),
  ofSpec('cpu_quota', 'CPU time in microseconds that it may use in a period.', ({ cpuQuotaMicros }) => cpuQuotaMicros),
  ofSpec('memory_limit_bytes', 'Memory limit; 0 for none.', ({ memoryBytes = 0 }) => memoryBytes),
  ofSpec('memory_swap_limit_bytes', 'Limit of memory with swap; 0 for none.', ({ memoryBytes = 0 }) => memoryBytes),
  ofSpec('memory_reservation_limit_bytes', 'Memory that is kept for it.', () => 0),
];

export const computeFamilies: readonly MeasuredFamily[] = [...cpu, ...memory, ...pressure, ...others];
