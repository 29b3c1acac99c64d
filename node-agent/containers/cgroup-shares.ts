/** The kernel's settings for what a pod's containers share. Docker makes a pod's cgroup without any, so that a request would protect nobody. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { PodShare } from '../../schemas/kinds/pod/pod-share.js';
import { podFolder } from '../kubelet-api/cgroup-paths.js';
import { cpuQuotaOf, cpuSharesOf } from './cgroup-parent.js';

/** `parent`: the CgroupParent of its containers. */
export interface PodCgroup {
  readonly parent: string;
  readonly share: PodShare;
}

const MOUNT = '/sys/fs/cgroup';
const PERIOD_MICROS = 100_000;
/** Version 1 shows the limit of memory that was written as -1 as the greatest number of whole pages. */
const UNBOUNDED_BYTES_MIN = 2 ** 62;

/** File below the mount → its content. */
type Settings = Readonly<Record<string, string>>;

/** cgroup v1 has a folder for each of its controllers. */
function legacySettings(folder: string, { cpuMillis, cpuMillisMax, memoryBytesMax }: PodShare): Settings {
  return {
    [`cpu${folder}/cpu.shares`]: String(cpuSharesOf(cpuMillis)),
    [`cpu${folder}/cpu.cfs_quota_us`]: String(cpuQuotaOf(cpuMillisMax ?? 0) ?? -1),
    [`memory${folder}/memory.limit_in_bytes`]: String(memoryBytesMax || -1),
  };
}

function unifiedSettings(folder: string, { cpuMillis, cpuMillisMax, memoryBytesMax }: PodShare): Settings {
  return {
    [`${folder}/cpu.weight`]: String(cpuWeightOf(cpuSharesOf(cpuMillis))),
    [`${folder}/cpu.max`]: `${cpuQuotaOf(cpuMillisMax ?? 0) ?? 'max'} ${PERIOD_MICROS}`,
    [`${folder}/memory.max`]: String(memoryBytesMax || 'max'),
  };
}

/** The weight that cgroup v2 has for shares, as container runtimes work it out: 2 is 1, 1024 is 100, 262144 is 10000. */
export function cpuWeightOf(shares: number): number {
  if (shares <= 2) return 1;
  if (shares >= 262_144) return 10_000;
  const power = Math.log2(shares);
  return Math.ceil(10 ** ((power * power + 125 * power) / 612 - 7 / 34));
}

/** The way back, as near as whole weights allow. */
function sharesOfWeight(weight: number): number {
  const power = (-125 + Math.sqrt(125 ** 2 + 4 * 612 * (Math.log10(weight) + 7 / 34))) / 2;
  return 2 ** power;
}

/**
 * Gives each pod what it may use, and each tier of pods the weight of all in it. Repeatable. What isn't there is left out: a pod may be going, or its machine be another. So is what the
 * kernel refuses, such as less memory than is in use; each container has its own bounds, too.
 */
export async function shareOut(pods: readonly PodCgroup[], mount = MOUNT): Promise<void> {
  const isUnified = existsSync(join(mount, 'cgroup.controllers'));
  const tiers = new Set<string>();
  for (const { parent, share } of pods) {
    const folder = podFolder(parent);
    await write(mount, isUnified ? unifiedSettings(folder, share) : legacySettings(folder, share));
    if (isUnified) await killTogether(join(mount, folder));
    tiers.add(dirname(folder));
  }
  for (const tier of tiers) await weigh(mount, tier, isUnified);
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

/** Where one process is killed for want of memory, its whole container goes: half a program serves nobody. */
async function killTogether(folder: string): Promise<void> {
  for (const name of foldersIn(folder)) await write(folder, { [`${name}/memory.oom.group`]: '1' });
}

/** Other agents may have pods in the same tier, so the kernel is asked for all of them. */
async function weigh(mount: string, tier: string, isUnified: boolean): Promise<void> {
  const name = /(burstable|besteffort)(?:\.slice)?$/.exec(tier)?.[1];
  if (!name) return; // Guaranteed pods are in none.
  const [root, file] = isUnified ? [tier, 'cpu.weight'] : [`cpu${tier}`, 'cpu.shares'];
  let shares = 0;
  for (const pod of name === 'burstable' ? foldersIn(join(mount, root)) : []) {
    const own = Number(textOf(join(mount, root, pod, file)));
    if (own > 0) shares += isUnified ? sharesOfWeight(own) : own;
  }
  const whole = Math.min(262_144, Math.max(2, Math.round(shares)));
  await write(mount, { [`${root}/${file}`]: String(isUnified ? cpuWeightOf(whole) : whole) });
}

/** These files are in the kernel's memory, and reading one by a thread costs ten times as much. Writing may wait until memory is given back. */
function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return undefined;
  }
}

function foldersIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? one.name : []));
  } catch {
    return [];
  }
}
