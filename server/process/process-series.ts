/** The series that describe a process: its resources, its event loop and its version. */
import { versionInfo } from '../../gateway/discovery/version.js';
import type { MetricsRegistry } from '../../runtime/metrics/metrics-registry.js';
import { counter, gauge, point } from '../../runtime/metrics/prometheus-text.js';
import { troupeVersion } from './version.js';
import { skippedItemsFamily } from './skipped-item-log.js';

const DELAY_BUCKETS_SECONDS = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
const SAMPLE_MS = 500;
/** Sampling wakes an idle process, so it stops this long after the last scrape. */
const SAMPLING_MS = 600_000;

/** `withResources` is false for a node, whose agent reports `process_*` for simulated nodes too. */
export function addProcessSeries(registry: MetricsRegistry, withResources = true): void {
  const keepSampling = createDelaySampler(registry);
  registry.collect(() => {
    keepSampling();
    const { major, minor, gitVersion, platform } = versionInfo(troupeVersion, process.platform, process.versions.node);
    const { user, system } = process.cpuUsage();
    const { rss, heapUsed } = process.memoryUsage();
    const resources = [
      counter('process_cpu_seconds_total', 'CPU time of the process.', [point((user + system) / 1e6)]),
      gauge('process_resident_memory_bytes', 'Resident memory of the process.', [point(rss)]),
      gauge('process_start_time_seconds', 'Start time of the process, in Unix seconds.', [
        point(performance.timeOrigin / 1000),
      ]),
    ];
    return [
      gauge('kubernetes_build_info', 'The Kubernetes version that is implemented. Always 1.', [
        point(1, { major, minor, git_version: gitVersion, platform }),
      ]),
      gauge('troupe_build_info', "Troupe's version. Always 1.", [point(1, { version: troupeVersion })]),
      gauge('nodejs_heap_size_used_bytes', 'Used JavaScript heap.', [point(heapUsed)]),
      counter('troupe_event_loop_busy_seconds_total', 'Time in which the main thread was not waiting.', [
        point(performance.eventLoopUtilization().active / 1000),
      ]),
      skippedItemsFamily(),
      ...(withResources ? resources : []),
    ];
  });
}

function createDelaySampler(registry: MetricsRegistry): () => void {
  const help = 'How late a timer fired. Sampled twice a second while the process is being scraped.';
  let untilMs = 0;
  let isSampling = false;
  const sample = (): void => {
    const delays = registry.histogram('troupe_event_loop_delay_seconds', help, DELAY_BUCKETS_SECONDS);
    const dueMs = performance.now() + SAMPLE_MS;
    isSampling = dueMs < untilMs;
    if (!isSampling) return;
    setTimeout(() => {
      delays.observe(Math.max(0, performance.now() - dueMs) / 1000);
      sample();
    }, SAMPLE_MS).unref();
  };
  return () => {
    untilMs = performance.now() + SAMPLING_MS;
    if (!isSampling) sample();
  };
}
