/**
 * Writes pod-level cgroup settings. Docker creates a pod's cgroup without any, so requests would otherwise have no
 * effect between pods.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { PodCgroupResources } from '../../schemas/kinds/pod/pod-cgroup-resources.js';
import { podCgroupPath } from './cgroup-paths.js';
import { cpuQuotaOf, cpuSharesOf } from './cgroup-parent.js';

/** `parent` is the CgroupParent of the pod's containers. */
export interface PodCgroup {
  readonly parent: string;
  readonly share: PodCgroupResources;
}

const MOUNT = '/sys/fs/cgroup';
const PERIOD_MICROS = 100_000;
/** cgroup v1 reads back a memory limit of -1 as the largest whole number of pages. */
const UNBOUNDED_BYTES_MIN = 2 ** 62;

/** Maps file paths below the cgroup mount to their contents. */
type Settings = Readonly<Record<string, string>>;

/** cgroup v1 has a separate hierarchy for each controller. */
function legacySettings(directory: string, { cpuMillis, cpuMillisMax, memoryBytesMax }: PodCgroupResources): Settings {
  return {
    [`cpu${directory}/cpu.shares`]: String(cpuSharesOf(cpuMillis)),
    [`cpu${directory}/cpu.cfs_quota_us`]: String(cpuQuotaOf(cpuMillisMax ?? 0) ?? -1),
    [`memory${directory}/memory.limit_in_bytes`]: String(memoryBytesMax || -1),
  };
}

function unifiedSettings(directory: string, { cpuMillis, cpuMillisMax, memoryBytesMax }: PodCgroupResources): Settings {
  return {
    [`${directory}/cpu.weight`]: String(cpuWeightOf(cpuSharesOf(cpuMillis))),
    [`${directory}/cpu.max`]: `${cpuQuotaOf(cpuMillisMax ?? 0) ?? 'max'} ${PERIOD_MICROS}`,
    [`${directory}/memory.max`]: String(memoryBytesMax || 'max'),
  };
}

/** Converts CPU shares to a cgroup v2 weight as container runtimes do: 2 is 1, 1024 is 100, 262144 is 10000. */
export function cpuWeightOf(shares: number): number {
  if (shares <= 2) return 1;
  if (shares >= 262_144) return 10_000;
  const power = Math.log2(shares);
  return Math.ceil(10 ** ((power * power + 125 * power) / 612 - 7 / 34));
}

/** The inverse of `cpuWeightOf`, up to rounding. */
function sharesOfWeight(weight: number): number {
  const power = (-125 + Math.sqrt(125 ** 2 + 4 * 612 * (Math.log10(weight) + 7 / 34))) / 2;
  return 2 ** power;
}

/**
 * Applies each pod's settings and gives each QoS class the combined weight of its pods. Idempotent. Missing cgroups are
 * skipped, because the pod may be terminating or on another machine. So are values that the kernel rejects, such as
 * less memory than is in use; each container also has its own limits.
 */
export async function applyPodCgroups(pods: readonly PodCgroup[], mount = MOUNT): Promise<void> {
  const isUnified = existsSync(join(mount, 'cgroup.controllers'));
  const tiers = new Set<string>();
  for (const { parent, share } of pods) {
    const directory = podCgroupPath(parent);
    await write(mount, isUnified ? unifiedSettings(directory, share) : legacySettings(directory, share));
    if (isUnified) await enableGroupOomKill(join(mount, directory));
    tiers.add(dirname(directory));
  }
  for (const tier of tiers) await updateQosWeight(mount, tier, isUnified);
}

async function write(mount: string, settings: Settings): Promise<void> {
  for (const [file, text] of Object.entries(settings)) {
    const path = join(mount, file);
    const known = textOf(path);
    if (known === undefined || known === text || (text === '-1' && Number(known) > UNBOUNDED_BYTES_MIN)) continue;
    await writeFile(path, text).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'EACCES' || error.code === 'EPERM' || error.code === 'EROFS') throw error;
    });
  }
}

/**
 * Makes the OOM killer kill a whole container rather than one process, since a partly killed application is of no use.
 */
async function enableGroupOomKill(directory: string): Promise<void> {
  for (const name of directoriesIn(directory)) await write(directory, { [`${name}/memory.oom.group`]: '1' });
}

/**
 * Sets a QoS class's weight from all pod cgroups that the kernel has in it, because other agents may have pods there
 * too.
 */
async function updateQosWeight(mount: string, tier: string, isUnified: boolean): Promise<void> {
  const name = /(burstable|besteffort)(?:\.slice)?$/.exec(tier)?.[1];
  if (!name) return; // Guaranteed pods have no QoS cgroup.
  const [root, file] = isUnified ? [tier, 'cpu.weight'] : [`cpu${tier}`, 'cpu.shares'];
  let shares = 0;
  for (const pod of name === 'burstable' ? directoriesIn(join(mount, root)) : []) {
    const own = Number(textOf(join(mount, root, pod, file)));
    if (own > 0) shares += isUnified ? sharesOfWeight(own) : own;
  }
  const whole = Math.min(262_144, Math.max(2, Math.round(shares)));
  await write(mount, { [`${root}/${file}`]: String(isUnified ? cpuWeightOf(whole) : whole) });
}

/**
 * Reads synchronously: these files are in kernel memory, and the thread pool would cost ten times as much. Writes are
 * asynchronous, because they can block until memory is reclaimed.
 */
function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return undefined;
  }
}

function directoriesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? entry.name : []));
  } catch {
    return [];
  }
}
