/** Calls firewalld over D-Bus. `busctl` takes milliseconds, whereas `firewall-cmd` starts a Python interpreter. */
import { existsSync } from 'node:fs';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { hasTable, runExecutable } from '../executables.js';

const SERVICE = 'org.fedoraproject.FirewallD1';
const ROOT = '/org/fedoraproject/FirewallD1';
export const CONFIG_OBJECT = `${ROOT}/config`;
export const FIREWALLD_DIRECTORY = '/etc/firewalld';

/** A D-Bus variant as `busctl` prints it. */
interface Variant {
  readonly type: string;
  readonly data: unknown;
}

export type Settings = Readonly<Record<string, Variant>>;

/**
 * Whether firewalld filters this network namespace. The bus cannot answer that, since namespaces share it. With its
 * deprecated iptables backend, firewalld is treated like any other iptables firewall.
 */
export const isFirewalldActive = async (): Promise<boolean> =>
  existsSync(FIREWALLD_DIRECTORY) && findSystemExecutable('nft') !== undefined && hasTable('firewalld');

/** `method` is relative to firewalld's interface, such as `zone.getZones`. `args` start with their signature. */
export async function callFirewalld<Result>(method: string, args: readonly string[] = [], at = ROOT): Promise<Result> {
  const parts = [SERVICE, ...method.split('.')];
  const target = [SERVICE, at, parts.slice(0, -1).join('.'), parts.at(-1)!];
  const options = ['--system', '--json=short', '--auto-start=no'];
  const reply = await runExecutable('busctl', [...options, '--', 'call', ...target, ...args]).catch((error: Error) => {
    throw new Error(`firewalld: ${method}: ${error.message}`);
  });
  return (reply.trim() ? (JSON.parse(reply) as { data: [Result] }).data[0] : undefined) as Result;
}

/** Formats settings as the arguments for the signature `a{sv}`. */
export const settingsArguments = (settings: Settings): readonly string[] => [
  String(Object.keys(settings).length),
  ...Object.entries(settings).flatMap(([name, { type, data }]) => [
    name,
    type,
    ...(Array.isArray(data) ? [data.length, ...data.flat()] : [data]).map(String),
  ]),
];

/**
 * Reloads firewalld, and then restores the runtime settings of its active zones, which a reload discards. They may be
 * what lets the administrator log in, or what another container engine needs.
 */
export async function reloadKeepingZones(): Promise<void> {
  const settingsOf = (zone: string) => callFirewalld<Settings>('zone.getZoneSettings2', ['s', zone]);
  const active = Object.keys(await callFirewalld<object>('zone.getActiveZones'));
  const before = new Map<string, Settings>();
  for (const zone of new Set([await callFirewalld<string>('getDefaultZone'), ...active]))
    before.set(zone, await settingsOf(zone));
  await callFirewalld('reload');
  for (const [zone, settings] of before) {
    const lost = lostSettings(settings, await settingsOf(zone));
    if (Object.keys(lost).length > 0)
      await callFirewalld('zone.setZoneSettings2', ['sa{sv}', zone, ...settingsArguments(lost)]);
  }
}

/** Returns the lists and switches that differ, with their former values. firewalld omits an empty list. */
function lostSettings(before: Settings, after: Settings): Settings {
  const entries = Object.entries({ ...after, ...before }).flatMap(([name, { type }]): [string, Variant][] => {
    if (type !== 'b' && !type.startsWith('a')) return [];
    const [was, is] = [before, after].map((settings) => settings[name]?.data ?? (type === 'b' ? false : []));
    return JSON.stringify(was) === JSON.stringify(is) ? [] : [[name, { type, data: was }]];
  });
  return Object.fromEntries(entries);
}
