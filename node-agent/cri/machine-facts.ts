/** Reads what CRI does not report about the machine. The runtime always runs on the agent's own. */
import { existsSync } from 'node:fs';
import { availableParallelism, machine, release, totalmem } from 'node:os';
import { join } from 'node:path';
import { CGROUP_MOUNT, directoriesIn, isUnifiedMount, textOf } from '../cgroups/cgroup-tree.js';
import type { RuntimeInfo } from '../containers/container-runtime.js';
import { findUnenforcedLimits, type LimitSupport } from '../containers/unenforced-limits.js';

const HUGE_PAGES = '/sys/kernel/mm/hugepages';
const ARCHITECTURES: Readonly<Record<string, string>> = { x86_64: 'amd64', aarch64: 'arm64', armv7l: 'arm' };

/** In Go's spelling. */
export const architecture = (): string => ARCHITECTURES[machine()] ?? machine();

const hasController = (name: string): boolean =>
  isUnifiedMount(CGROUP_MOUNT)
    ? (textOf(join(CGROUP_MOUNT, 'cgroup.controllers')) ?? '').split(/\s/).includes(name)
    : existsSync(join(CGROUP_MOUNT, name));

/** The root of cgroup v2 has no files for limits, so its controllers stand for them. */
function limitSupport(): LimitSupport {
  const has = (controller: string, file: string) =>
    isUnifiedMount(CGROUP_MOUNT) ? hasController(controller) : existsSync(join(CGROUP_MOUNT, controller, file));
  return {
    MemoryLimit: hasController('memory'),
    SwapLimit: has('memory', 'memory.memsw.limit_in_bytes'),
    CpuCfsQuota: has('cpu', 'cpu.cfs_quota_us'),
    CPUShares: hasController('cpu'),
  };
}

/** `2048` → `2Mi`. */
function sizeName(kibibytes: number): string {
  if (kibibytes % 1024 ** 2 === 0) return `${kibibytes / 1024 ** 2}Gi`;
  return kibibytes % 1024 === 0 ? `${kibibytes / 1024}Mi` : `${kibibytes}Ki`;
}

/** Returns the bytes of each page size by resource name, or undefined if no cgroup controller can limit them. */
export function readHugePages(): RuntimeInfo['hugePages'] {
  if (!hasController('hugetlb')) return undefined;
  const entries = directoriesIn(HUGE_PAGES).map((name) => {
    const kibibytes = Number(/\d+/.exec(name)?.[0]);
    const pages = Number(textOf(join(HUGE_PAGES, name, 'nr_hugepages')) ?? 0);
    return [`hugepages-${sizeName(kibibytes)}`, pages * kibibytes * 1024] as const;
  });
  return Object.fromEntries(entries);
}

export function readMachineFacts() {
  const unenforcedLimits = findUnenforcedLimits(limitSupport(), false);
  return {
    operatingSystem: 'linux',
    osImage: /^PRETTY_NAME="?([^"\n]*)/m.exec(textOf('/etc/os-release') ?? '')?.[1] ?? 'Linux',
    kernelVersion: release(),
    architecture: architecture(),
    cpuCores: availableParallelism(),
    memoryBytes: totalmem(),
    cgroupVersion: isUnifiedMount(CGROUP_MOUNT) ? 2 : 1,
    hasAppArmor: textOf('/sys/module/apparmor/parameters/enabled')?.startsWith('Y') === true,
    ...(unenforcedLimits.length > 0 && { unenforcedLimits }),
  } satisfies Partial<RuntimeInfo>;
}
