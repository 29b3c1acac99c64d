/** Decides which settings of a cluster of `troupe up` the fleet of `init --from` keeps. */
import { toStartRecord } from '../../../migrations/readers/cli/flags/up/start-record.js';
import type { InitOptions } from '../../../fleet/install/init.js';
import { settingCatalog } from '../../../fleet/settings/setting-flags.js';
import { checkSettings } from '../../../fleet/settings/check-settings.js';
import { embedFiles } from '../../../fleet/settings/setting-files.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { findSettingsPluginProblem } from '../../../server/flags/network-plugin-flags.js';
import { commandLine } from '../../../server/process/command-line.js';
import { readLastStart } from '../../../server/process/last-start.js';
import { hasLifetime } from '../../flags/up/flag-lifetimes.js';
import { describeFlags, pickFlags } from '../../flags/up/flag-values.js';
import { readKeptConfigFile } from '../../flags/up/kept-config-file.js';
import { assertAuthorizersAreKept } from '../../flags/up/kept-guards.js';
import { NO_START, withoutContradicted } from '../../flags/up/kept-settings.js';
import { readMachineSettings } from '../../flags/up/machine-settings.js';

/** The migration itself deals with these, or they describe only a single process. */
const NOT_MENTIONED = ['--api', '--authorization-mode', '--dashboard-port', '--node-shapes', '--nodes', '--runtime'];

/** Without one of these, a cluster admits, allows or hides more. */
const GUARDS = [
  '--admission-control-config-file',
  '--audit-policy',
  '--audit-webhook-config-file',
  '--authorization-config',
  '--enable-admission-plugins',
  '--no-anonymous-auth',
  '--service-account-max-token-expiration',
];

export interface CarriedSettings {
  /** Including those of the command line, which take precedence. */
  readonly settings: SettingFlags;
  /** Sentences that name what is kept, and what is not. */
  readonly notices: readonly string[];
}

export async function carrySettings(from: string, options: InitOptions): Promise<CarriedSettings> {
  const given = options.settings ?? {};
  const last = readLastStart(from);
  const { flags, settings, pending, config } = last ? toStartRecord(last) : NO_START;
  const isOpen = (flag: string): boolean => !(flag in given) && !NOT_MENTIONED.includes(flag);
  const all = { ...readKeptConfigFile(config, from), ...settings, ...readMachineSettings(from), ...pending };
  const kept = withoutContradicted(pickFlags(all, isOpen), given);
  assertAuthorizersAreKept(kept, given, from);
  const carried = await findValid(kept, given, options.runtime);
  const revoked = pickFlags(flags, (flag) => hasLifetime(flag, 'revocable') && isOpen(flag));
  const dropped = { ...pickFlags(kept, (flag) => !(flag in carried)), ...revoked };
  assertNoGuardIsDropped(dropped, from);
  const notices = [
    ['Kept settings', describeFlags(carried)],
    ['Warning: the fleet does not take over these settings', describeFlags(dropped)],
  ].flatMap(([title, text]) => (text ? `${title}: ${text}` : []));
  return { settings: { ...carried, ...given }, notices };
}

function assertNoGuardIsDropped(dropped: SettingFlags, from: string): void {
  const guard = GUARDS.find((flag) => flag in dropped);
  if (guard === undefined) return;
  const unset = commandLine('settings', ['unset', guard.slice(2), '--data', from]);
  throw new Error(
    `the fleet cannot take over ${describeFlags({ [guard]: dropped[guard]! })}, and would be more open without it: pass a valid ${guard} to this command, or run \`${unset}\`; nothing was changed`,
  );
}

/** A fleet lacks some flags, and restricts the values of others. Some are valid only together. */
async function findValid(kept: SettingFlags, given: SettingFlags, runtime: string): Promise<SettingFlags> {
  const known = pickFlags(kept, (flag) => settingCatalog().has(flag));
  if (await areValid({ ...known, ...given }, runtime)) return known;
  let valid: SettingFlags = {};
  for (const [flag, values] of Object.entries(known))
    if (await areValid({ ...valid, [flag]: values, ...given }, runtime)) valid = { ...valid, [flag]: values };
  return valid;
}

async function areValid(flags: SettingFlags, runtime: string): Promise<boolean> {
  try {
    await checkSettings(embedFiles(flags));
    return findSettingsPluginProblem(flags, runtime) === undefined;
  } catch {
    return false;
  }
}
