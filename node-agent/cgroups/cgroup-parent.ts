/** Computes cgroup paths and settings for pods. Each cgroup driver has its own path syntax. Pure. */
import type { QosClass } from '../../schemas/kinds/pod/pod-qos.js';
import type { RuntimeInfo } from '../containers/container-runtime.js';

/**
 * Returns the CgroupParent of a pod's sandbox and containers, or undefined without cgroups. In systemd slice names a
 * dash denotes nesting, so the UID's dashes become underscores.
 */
export function podCgroupParent(
  driver: RuntimeInfo['cgroupDriver'],
  qosClass: QosClass,
  podUid: string,
): string | undefined {
  if (driver === 'none') return undefined;
  const qos = qosClass === 'Guaranteed' ? [] : [qosClass.toLowerCase()];
  if (driver === 'cgroupfs') return `/${['troupe', ...qos, `pod${podUid}`].join('/')}`;
  return `${['troupe', ...qos, `pod${podUid.replaceAll('-', '_')}`].join('-')}.slice`;
}

/** Converts a CPU request to cpu.shares as Kubernetes does: 1024 per core, at least 2. */
export function cpuSharesOf(requestMillis: number): number {
  return Math.min(262_144, Math.max(2, Math.floor((requestMillis * 1024) / 1000)));
}

/** Converts a CPU limit to a CFS quota for a period of 100 ms. Undefined for no limit. */
export function cpuQuotaOf(limitMillis: number): number | undefined {
  return limitMillis > 0 ? Math.max(1000, limitMillis * 100) : undefined;
}

/**
 * Returns oom_score_adj: -997 for Guaranteed, 1000 for BestEffort, and otherwise a value that falls with the requested
 * share of the machine's memory.
 */
export function oomScoreAdjOf(qosClass: QosClass, requestBytes: number, machineBytes: number): number {
  if (qosClass === 'Guaranteed') return -997;
  if (qosClass === 'BestEffort') return 1000;
  const score = 1000 - Math.floor((1000 * requestBytes) / machineBytes);
  return Math.min(999, Math.max(3, score));
}
