import test from 'ava';
import { engineStats } from '../../../../../node-agent/containers/docker/stats.js';

const cpu = {
  cpu_usage: { total_usage: 3e9, usage_in_usermode: 2e9, usage_in_kernelmode: 1e9 },
  throttling_data: { periods: 10, throttled_periods: 4, throttled_time: 5e8 },
};
const io = (op: string, value: number) => ({ major: 8, minor: 0, op, value });
const eth0 = {
  rx_bytes: 1,
  rx_packets: 2,
  rx_errors: 3,
  rx_dropped: 4,
  tx_bytes: 5,
  tx_packets: 6,
  tx_errors: 7,
  tx_dropped: 8,
};

test('Docker container stats are parsed for cgroup v1 and v2', (t) => {
  const common = { cpu_stats: cpu, pids_stats: { current: 2 }, networks: { eth0 } };
  const bytes = [io('read', 4096), io('write', 512)];
  const unified = engineStats({
    ...common,
    memory_stats: { usage: 100, stats: { anon: 40, file: 30, inactive_file: 20, pgfault: 9 } },
    blkio_stats: { io_service_bytes_recursive: bytes, io_serviced_recursive: null },
  } as never);
  t.like(unified.usage, { cpuSeconds: 3, memoryBytes: 100, workingSetBytes: 80, rssBytes: 40 });
  t.like(unified.usage.details, {
    throttling: { periods: 10, throttledPeriods: 4, throttledSeconds: 0.5 },
    memory: { cacheBytes: 30, pageFaults: 9, peakBytes: 0 },
    disks: [{ device: '8:0', readBytes: 4096, writtenBytes: 512, reads: 0, writes: 0 }],
  });
  t.like(unified.network[0], { name: 'eth0', received: { bytes: 1, dropped: 4 }, sent: { bytes: 5, errors: 7 } });
  const stats = { total_rss: 50, total_cache: 30, total_inactive_file: 10, inactive_file: 1 };
  const legacy = engineStats({ ...common, memory_stats: { usage: 100, max_usage: 120, failcnt: 3, stats } } as never);
  t.like(legacy.usage, { workingSetBytes: 90, rssBytes: 50, details: { memory: { peakBytes: 120, limitHits: 3 } } });
});
