/** Fixtures for autoscaler tests: pods and their resource usage. */
import type { MeteredPod } from '../../../../../actors/controllers/autoscaling/metered-pod.js';
import type { PodUsage } from '../../../../../schemas/messages/node-usage.js';

export const NOW_MS = 10_000_000;

/** Returns a pod that has run for an hour, is ready, and requests one core and 100 MiB. */
export function aPod(name: string, more: Partial<MeteredPod> = {}): MeteredPod {
  return {
    key: `default/${name}`,
    namespace: 'default',
    name,
    uid: name,
    labels: { app: 'web' },
    nodeName: 'node-a',
    phase: 'Running',
    isTerminating: false,
    startedMs: NOW_MS - 3_600_000,
    ready: { isTrue: true, sinceMs: NOW_MS - 3_590_000 },
    containers: [{ name: 'main', requests: { cpu: '1', memory: '100Mi' } }],
    podRequests: undefined,
    ...more,
  };
}

export function aUsage(uid: string, cpuMilli: number, memoryMib = 50, name = 'main'): PodUsage {
  const containers = [{ name, cpuNanoCores: cpuMilli * 1e6, memoryBytes: memoryMib * 1024 ** 2 }];
  return { uid, timeMs: NOW_MS, windowMs: 15_000, containers };
}
