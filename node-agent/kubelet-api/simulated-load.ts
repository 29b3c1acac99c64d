/**
 * Computes a simulated container's usage: a constant fraction of its requests, or the values in its pod's annotations.
 * Pure.
 */
import { hashOf } from '../../runtime/snapshots/slots.js';
import type { Pod } from '../../schemas/meta/object.js';
import { isQuantity, milliOf, valueOf } from '../../schemas/meta/quantity.js';
import { SIMULATED_PREFIX } from '../containers/simulated-container.js';
import type { MeteredContainer, NetworkTraffic, Usage, UsageDetails } from '../cgroups/usage.js';

export interface Load {
  readonly cores: number;
  readonly memoryBytes: number;
}

const MIB = 1024 ** 2;
/** The requests assumed for a container that specifies none. */
const SMALL = { cores: 0.02, memoryBytes: 64 * MIB };
/** The load of a machine without pods. */
export const idleLoad: Load = { cores: 0.1, memoryBytes: 512 * MIB };

const PERIODS_PER_SECOND = 10;
const BYTES_PER_SECOND = 2_000;
const PACKETS_PER_SECOND = 10;

/**
 * Honors annotations such as `simulated.troupe.dev/cpu-usage: 500m` and `…/memory-usage: 100Mi`. The result is capped
 * at the container's limits.
 */
export function loadOf({ metadata }: Pod, { state, spec }: MeteredContainer): Load {
  const { requests = {}, limits = {} } = spec.resources ?? {};
  const annotated = (name: string) => {
    const text = metadata.annotations?.[SIMULATED_PREFIX + name];
    return text !== undefined && isQuantity(text) ? text : undefined;
  };
  const part = 0.3 + ((hashOf(`${state.pod.uid}/${state.name}`) >>> 0) % 50) / 100;
  const [cpu, memory] = [annotated('cpu-usage'), annotated('memory-usage')];
  const cores = cpu ? milliOf(cpu) / 1000 : part * (requests.cpu ? milliOf(requests.cpu) / 1000 : SMALL.cores);
  const memoryBytes = memory
    ? valueOf(memory)
    : part * (requests.memory ? valueOf(requests.memory) : SMALL.memoryBytes);
  return {
    cores: Math.min(cores, limits.cpu ? milliOf(limits.cpu) / 1000 : cores),
    memoryBytes: Math.floor(Math.min(memoryBytes, limits.memory ? valueOf(limits.memory) : memoryBytes)),
  };
}

export const sumOf = (loads: readonly Load[]): Load => ({
  cores: loads.reduce((sum, { cores }) => sum + cores, 0),
  memoryBytes: loads.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0),
});

export function usageOf({ memoryBytes }: Load, cpuSeconds: number, ageSeconds: number, withDetails: boolean): Usage {
  const rssBytes = Math.floor(0.8 * memoryBytes);
  const details = withDetails ? detailsOf(memoryBytes, rssBytes, cpuSeconds, ageSeconds) : undefined;
  return { cpuSeconds, memoryBytes, workingSetBytes: memoryBytes, rssBytes, swapBytes: 0, details };
}

function detailsOf(memoryBytes: number, rssBytes: number, cpuSeconds: number, ageSeconds: number): UsageDetails {
  const cacheBytes = memoryBytes - rssBytes;
  const disk = { readBytes: cacheBytes, writtenBytes: 0, reads: Math.ceil(cacheBytes / MIB), writes: 0 };
  return {
    cpuUserSeconds: 0.8 * cpuSeconds,
    cpuSystemSeconds: 0.2 * cpuSeconds,
    throttling: { periods: Math.floor(ageSeconds * PERIODS_PER_SECOND), throttledPeriods: 0, throttledSeconds: 0 },
    memory: {
      cacheBytes,
      mappedFileBytes: 0,
      activeFileBytes: cacheBytes,
      inactiveFileBytes: 0,
      peakBytes: memoryBytes,
      limitHits: 0,
      pageFaults: Math.ceil(memoryBytes / 4096),
      majorPageFaults: 0,
      oomKills: 0,
    },
    processes: 1,
    threads: 1,
    disks: [{ device: '/dev/vda', ...disk }],
  };
}

export function trafficOf(ageSeconds: number): NetworkTraffic[] {
  const [bytes, packets] = [Math.floor(ageSeconds * BYTES_PER_SECOND), Math.floor(ageSeconds * PACKETS_PER_SECOND)];
  const counts = { bytes, packets, errors: 0, dropped: 0 };
  return [{ name: 'eth0', received: counts, sent: counts }];
}
