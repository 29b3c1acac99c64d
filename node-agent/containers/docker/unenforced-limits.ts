/** Explains which limits an engine would discard, and how to change that. Pure. */
import type { UnenforcedLimit } from '../container-runtime.js';

/** The fields of `docker info` that report the kernel's cgroup features. */
export interface LimitSupport {
  readonly MemoryLimit?: boolean;
  readonly SwapLimit?: boolean;
  readonly CpuCfsQuota?: boolean;
  readonly CPUShares?: boolean;
}

const onKernelLine = (word: string): string =>
  `add ${word} to the end of the kernel command line (on Raspberry Pi OS, the first line of /boot/firmware/cmdline.txt) and reboot`;

const DELEGATE = 'use cgroup v2, set Delegate=cpu cpuset io memory pids for user@.service, and log in again';

const LIMITS = [
  {
    field: 'MemoryLimit',
    kind: 'memory',
    cause: 'memory limits are not enforced and memory usage reads as 0, because the memory cgroup is unavailable',
    fix: onKernelLine('cgroup_enable=memory'),
  },
  {
    field: 'SwapLimit',
    kind: 'swap',
    cause: 'containers can use swap beyond their memory limits, because swap accounting is unavailable',
    fix: `run swapoff -a, or ${onKernelLine('swapaccount=1')}`,
  },
  {
    field: 'CpuCfsQuota',
    kind: 'cpu',
    cause: 'CPU limits are not enforced, because CPU bandwidth control is unavailable',
    fix: 'boot a kernel that has CONFIG_CFS_BANDWIDTH, without cgroup_disable=cpu',
  },
  {
    field: 'CPUShares',
    kind: 'cpu-weight',
    cause: 'CPU requests do not affect how pods share the CPU, because the cpu cgroup is unavailable',
    fix: 'boot a kernel that has CONFIG_FAIR_GROUP_SCHED, without cgroup_disable=cpu',
  },
] as const;

/** A field that the engine does not report counts as supported. */
export function findUnenforcedLimits(support: LimitSupport, isRootless: boolean): UnenforcedLimit[] {
  return LIMITS.filter(({ field }) => support[field] === false)
    .filter(({ kind }) => kind !== 'swap' || support.MemoryLimit !== false)
    .map(({ kind, cause, fix }) => ({ kind, message: `${cause}: ${isRootless && kind !== 'swap' ? DELEGATE : fix}` }));
}
