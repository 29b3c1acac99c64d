/** cAdvisor's metric families for CPU, memory and processes. Pure. */
import type { ContainerResources } from '../containers/container-runtime.js';
import {
  constant,
  counter,
  detailed,
  gauge,
  type MeasuredFamily,
  type ReadDetails,
  untyped,
} from './measured-family.js';
import type { MemoryDetails, UsageDetails } from '../cgroups/usage.js';

/** Throttling is reported only for containers with a CPU limit. */
const throttlingFamily = (name: string, help: string, key: keyof UsageDetails['throttling']): MeasuredFamily =>
  counter(`cpu_cfs_${name}_total`, help, ({ usage, resources }) => {
    return resources?.cpuQuotaMicros ? usage?.details?.throttling[key] : undefined;
  });

const cpu: readonly MeasuredFamily[] = [
  counter(
    'cpu_usage_seconds_total',
    'Cumulative CPU time, in seconds.',
    ({ usage }) => usage && [['cpu="total"', usage.cpuSeconds]],
  ),
  counter(
    'cpu_user_seconds_total',
    'Cumulative CPU time in user mode, in seconds.',
    detailed((all) => all.cpuUserSeconds),
  ),
  counter(
    'cpu_system_seconds_total',
    'Cumulative CPU time in kernel mode, in seconds.',
    detailed((all) => all.cpuSystemSeconds),
  ),
  throttlingFamily('periods', 'Number of periods in which the CPU limit was enforced.', 'periods'),
  throttlingFamily('throttled_periods', 'Number of periods in which the container was throttled.', 'throttledPeriods'),
  throttlingFamily('throttled_seconds', 'Time for which the container was throttled, in seconds.', 'throttledSeconds'),
];

const memoryFamily = (name: string, help: string, key: keyof MemoryDetails): MeasuredFamily =>
  gauge(
    `memory_${name}`,
    help,
    detailed(({ memory: all }) => all[key]),
  );

const faultsOf: ReadDetails = ({ memory: { pageFaults, majorPageFaults } }) => [
  ['failure_type="pgfault",scope="hierarchy"', pageFaults],
  ['failure_type="pgmajfault",scope="hierarchy"', majorPageFaults],
];

const memory: readonly MeasuredFamily[] = [
  gauge('memory_usage_bytes', 'Memory usage including the page cache, in bytes.', ({ usage }) => usage?.memoryBytes),
  gauge('memory_working_set_bytes', 'Memory working set, in bytes.', ({ usage }) => usage?.workingSetBytes),
  gauge('memory_rss', 'Anonymous memory (RSS), in bytes.', ({ usage }) => usage?.rssBytes),
  gauge('memory_swap', 'Swap usage, in bytes.', ({ usage }) => usage?.swapBytes),
  memoryFamily('cache', 'Size of the page cache, in bytes.', 'cacheBytes'),
  memoryFamily('mapped_file', 'Size of memory-mapped files, in bytes.', 'mappedFileBytes'),
  memoryFamily('total_active_file_bytes', 'Active page cache, in bytes.', 'activeFileBytes'),
  memoryFamily('total_inactive_file_bytes', 'Inactive page cache, in bytes.', 'inactiveFileBytes'),
  memoryFamily('max_usage_bytes', 'Peak memory usage, in bytes.', 'peakBytes'),
  untyped(memoryFamily('failcnt', 'Cumulative number of times that the memory limit was reached.', 'limitHits')),
  counter('memory_failures_total', 'Number of page faults.', detailed(faultsOf)),
  counter('oom_events_total', 'Number of processes killed by the OOM killer.', ({ usage, oomKills }) => {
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

const specFamily = (name: string, help: string, valueOf: (resources: ContainerResources) => number | undefined) =>
  constant(`spec_${name}`, help, ({ resources }) => resources && valueOf(resources));

const seconds = (ms: number) => Math.floor(ms / 1000);

const otherFamilies: readonly MeasuredFamily[] = [
  gauge(
    'last_seen',
    'When the container was last observed, in Unix seconds.',
    ({ usage, timeMs }) => usage && seconds(timeMs),
  ),
  gauge(
    'processes',
    'Number of processes in the container.',
    detailed((all) => all.processes || undefined),
  ),
  gauge(
    'threads',
    'Number of threads in the container.',
    detailed((all) => all.threads || undefined), // There is no count for the whole machine.
  ),
  constant('start_time_seconds', 'Start time of the container, in Unix seconds.', ({ startedAtMs }) => {
    return startedAtMs === undefined ? undefined : seconds(startedAtMs);
  }),
  specFamily('cpu_shares', 'CPU shares (relative weight) of the container.', ({ cpuShares }) => cpuShares),
  specFamily('cpu_period', 'Enforcement period of the CPU limit, in microseconds.', ({ cpuPeriodMicros = 100_000 }) => {
    return cpuPeriodMicros;
  }),
  specFamily('cpu_quota', 'CPU time allowed per period, in microseconds.', ({ cpuQuotaMicros }) => cpuQuotaMicros),
  specFamily('memory_limit_bytes', 'Memory limit, in bytes; 0 if unlimited.', ({ memoryBytes = 0 }) => memoryBytes),
  specFamily(
    'memory_swap_limit_bytes',
    'Limit of memory plus swap, in bytes; 0 if unlimited.',
    ({ memoryBytes = 0 }) => memoryBytes,
  ),
  specFamily('memory_reservation_limit_bytes', 'Memory reserved for the container, in bytes.', () => 0),
];

export const computeFamilies: readonly MeasuredFamily[] = [...cpu, ...memory, ...pressure, ...otherFamilies];
