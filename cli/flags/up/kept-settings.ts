/** Decides which flags a start of `troupe up` takes from the cluster, and which it leaves for the next start. Pure. */
import path from 'node:path';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KeptConfigFile } from '../../../server/process/last-start.js';
import { BACKUP_STATE_DIRECTORY } from '../../../server/process/machine-directories.js';
import { hasLifetime, isKept } from './flag-lifetimes.js';
import { pickFlags } from './flag-values.js';

export interface StartRecord {
  /** All flags of the last start, from any source. */
  readonly flags: SettingFlags;
  /** Those on its command line. */
  readonly typed: SettingFlags;
  /** The flags with the lifetimes `kept` and `component` that the cluster has. */
  readonly settings: SettingFlags;
  /** Changes of `troupe settings` that the next start passes once, to the machine or a component that then stores them. */
  readonly pending: SettingFlags;
  /** The last file of `--config`. Its keys with the lifetime `kept` also apply to a start without the flag. */
  readonly config?: KeptConfigFile | undefined;
}

export interface StartRequest {
  /** The flags on the command line and in the configuration file. */
  readonly given: SettingFlags;
  readonly typed: SettingFlags;
  /** The flags that the configuration file has a key for, including the switches that it sets to false. */
  readonly configured: readonly string[];
  /** For a start without `--config`: the keys that still apply from the kept file. */
  readonly inKeptFile?: SettingFlags;
}

export interface StartPlan {
  /** The flags to add to those that were given. */
  readonly added: SettingFlags;
  /** What to record once the cluster runs. */
  readonly settings: SettingFlags;
}

export const NO_START: StartRecord = { flags: {}, typed: {}, settings: {}, pending: {} };

/** Returns those of a start's flags that its record keeps. */
export const settingsAmong = (flags: SettingFlags, typed: SettingFlags): SettingFlags =>
  pickFlags(flags, (flag) => hasLifetime(flag, 'component') || (hasLifetime(flag, 'kept') && flag in typed));

/** The file that a restore writes is not kept, because the restore has made its keys settings. */
export function configFileToKeep(typed: SettingFlags, cwd: string): KeptConfigFile | undefined {
  const [file] = typed['--config'] ?? [];
  if (file === undefined || path.basename(path.dirname(file)) === BACKUP_STATE_DIRECTORY) return undefined;
  return { file, cwd };
}

/** The flags that a start without flags would lose. Beside a file, a kept flag must override its key again. */
export function flagsToRepeat(typed: SettingFlags): SettingFlags {
  const isRepeated = (flag: string): boolean =>
    hasLifetime(flag, 'revocable') || flag === '--config' || flag === '--yes' || ('--config' in typed && isKept(flag));
  return pickFlags(typed, isRepeated);
}

export function planStart(last: StartRecord, request: StartRequest): StartPlan {
  const { given, typed, configured, inKeptFile = {} } = request;
  // A key that repeats a kept value changes nothing. The file that a restore writes consists of such keys.
  const isOverridden = (flags: SettingFlags, flag: string): boolean =>
    configured.includes(flag) && !deepEqual(flags[flag], given[flag]);
  const remaining = (flags: SettingFlags): SettingFlags =>
    withoutContradicted(
      pickFlags(flags, (flag) => !isOverridden(flags, flag)),
      given,
    );
  const settings = remaining(last.settings);
  const own = { ...settings, ...remaining(last.pending) };
  const added = { ...withoutContradicted(inKeptFile, { ...own, ...given }), ...own };
  return {
    added: pickFlags(added, (flag) => !(flag in given)),
    settings: { ...settings, ...settingsAmong(given, typed) },
  };
}

/** Drops the older flags that cannot be combined with one of the newer ones. */
export function withoutContradicted(older: SettingFlags, newer: SettingFlags): SettingFlags {
  const isOwnNetwork = newer['--network-plugin']?.[0] === 'troupe';
  const isContradicted: Readonly<Record<string, boolean>> = {
    '--authorization-mode': '--authorization-config' in newer,
    '--no-dashboard': '--dashboard-port' in newer,
    '--dashboard-port': '--no-dashboard' in newer,
    '--load-balancer': '--load-balancer-pool' in newer,
    '--load-balancer-pool': newer['--load-balancer']?.[0] === 'off',
    '--service-driver': newer['--network-plugin']?.[0] === 'external',
    '--service-proxy': isOwnNetwork,
    '--network-policies': isOwnNetwork,
  };
  return pickFlags(older, (flag) => !isContradicted[flag]);
}
