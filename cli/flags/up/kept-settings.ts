/** Decides which flags a start of `troupe up` takes from the cluster, and which it leaves for the next start. Pure. */
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { hasLifetime } from './flag-lifetimes.js';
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
}

export interface StartRequest {
  /** The flags on the command line and in the configuration file. */
  readonly given: SettingFlags;
  readonly typed: SettingFlags;
  /** The flags that the configuration file has a key for, including the switches that it sets to false. */
  readonly configured: readonly string[];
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

export function planStart(last: StartRecord, { given, typed, configured }: StartRequest): StartPlan {
  // A key that repeats a kept value changes nothing. The file that a restore writes consists of such keys.
  const isOverridden = (flags: SettingFlags, flag: string): boolean =>
    configured.includes(flag) && !deepEqual(flags[flag], given[flag]);
  const remaining = (flags: SettingFlags): SettingFlags =>
    withoutContradicted(
      pickFlags(flags, (flag) => !isOverridden(flags, flag)),
      given,
    );
  const settings = remaining(last.settings);
  const added = { ...settings, ...remaining(last.pending) };
  return {
    added: pickFlags(added, (flag) => !(flag in given)),
    settings: { ...settings, ...settingsAmong(given, typed) },
  };
}

/** Drops the older flags that cannot be combined with one of the newer ones. */
export function withoutContradicted(older: SettingFlags, newer: SettingFlags): SettingFlags {
  const isOwnNetwork = newer['--network-plugin']?.[0] === 'troupe';
  const isContradicted: Readonly<Record<string, boolean>> = {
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
