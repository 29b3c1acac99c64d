/** Converts a pod's resources to cgroup files, and to the systemd properties that produce the same files. Pure. */
import type { PodCgroupResources } from '../../schemas/kinds/pod/pod-cgroup-resources.js';
import { cpuQuotaOf, cpuSharesOf } from './cgroup-parent.js';

export interface Setting {
  /** The path below the cgroup mount. cgroup v1 has a separate hierarchy for each controller. */
  readonly file: string;
  readonly text: string;
  /** An assignment for `systemctl set-property`. */
  readonly property: string;
}

const PERIOD_MICROS = 100_000;
const PERCENT_MICROS = PERIOD_MICROS / 100;
/** cgroup v1 reads back a memory limit of -1 as the largest whole number of pages. */
const UNBOUNDED_BYTES_MIN = 2 ** 62;
const PAGE_BYTES_MAX = 65_536;

export function weightSetting(directory: string, shares: number, isUnified: boolean): Setting {
  if (!isUnified) return { file: `cpu${directory}/cpu.shares`, text: String(shares), property: `CPUShares=${shares}` };
  const weight = cpuWeightOf(shares);
  return { file: `${directory}/cpu.weight`, text: String(weight), property: `CPUWeight=${weight}` };
}

export function cpuSettings(directory: string, share: PodCgroupResources, isUnified: boolean): Setting[] {
  const exact = cpuQuotaOf(share.cpuMillisMax ?? 0);
  // systemd stores a quota in whole percent, so any other value would change at the next reload.
  const percent = exact && Math.ceil(exact / PERCENT_MICROS);
  const quota = percent && directory.endsWith('.slice') ? percent * PERCENT_MICROS : exact;
  const property = `CPUQuota=${percent ? `${percent}%` : ''}`;
  return [
    weightSetting(directory, cpuSharesOf(share.cpuMillis), isUnified),
    isUnified
      ? { file: `${directory}/cpu.max`, text: `${quota ?? 'max'} ${PERIOD_MICROS}`, property }
      : { file: `cpu${directory}/cpu.cfs_quota_us`, text: String(quota ?? -1), property },
  ];
}

export function memorySetting(directory: string, bytes: number | undefined, isUnified: boolean): Setting {
  const property = `${isUnified ? 'MemoryMax' : 'MemoryLimit'}=${bytes || 'infinity'}`;
  return isUnified
    ? { file: `${directory}/memory.max`, text: String(bytes || 'max'), property }
    : { file: `memory${directory}/memory.limit_in_bytes`, text: String(bytes || -1), property };
}

/** Whether a file that reads `known` has the setting. The kernel rounds memory limits down to whole pages. */
export function hasSetting(known: string, { file, text }: Pick<Setting, 'file' | 'text'>): boolean {
  if (known === text) return true;
  if (!/memory\.(max|limit_in_bytes)$/.test(file)) return false;
  if (text === '-1') return Number(known) > UNBOUNDED_BYTES_MIN;
  const lessBytes = Number(text) - Number(known);
  return lessBytes >= 0 && lessBytes < PAGE_BYTES_MAX;
}

/** Converts CPU shares to a cgroup v2 weight as container runtimes do: 2 is 1, 1024 is 100, 262144 is 10000. */
export function cpuWeightOf(shares: number): number {
  if (shares <= 2) return 1;
  if (shares >= 262_144) return 10_000;
  const power = Math.log2(shares);
  return Math.ceil(10 ** ((power * power + 125 * power) / 612 - 7 / 34));
}

/** The inverse of `cpuWeightOf`, up to rounding. */
export function sharesOfWeight(weight: number): number {
  const power = (-125 + Math.sqrt(125 ** 2 + 4 * 612 * (Math.log10(weight) + 7 / 34))) / 2;
  return 2 ** power;
}
