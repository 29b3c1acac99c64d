/** Gives each flag of `troupe up` to the processes of a distributed cluster whose commands define it. Pure. */
import type { SettingFlags } from '../../schemas/fleet/settings.js';
import { isCriRuntime } from '../../server/flags/runtime-name.js';
import { type ProcessRole, processCommands } from '../settings/setting-flags.js';

export type RoleFlags = Readonly<Record<ProcessRole, readonly string[]>>;

/** The supervisor applies these itself. Faults are always allowed. */
const OWN_FLAGS = [
  '--allow-chaos',
  '--api',
  '--cluster',
  '--config',
  '--dashboard-port',
  '--data',
  '--demo',
  '--detach',
  '--edge-ports',
  '--hosts',
  '--kubeconfig-merge',
  '--no-dashboard',
  '--no-detach',
  '--node-container',
  '--nodes',
  '--runtime',
  '--yes',
];

const ownServers = 'it starts its own NATS and Redis';
const inContainers = 'its nodes run in containers of a Docker Engine';

/** By flag, or by flag and value. */
const REFUSED: Readonly<Record<string, string>> = {
  '--bus': ownServers,
  '--store': ownServers,
  '--store-ca-file': ownServers,
  '--edge-address': 'only this machine reaches its nodes',
  '--image-credential-provider-bin-dir': inContainers,
  '--image-credential-provider-config': inContainers,
  '--network-plugin external': inContainers,
  '--no-controllers': 'its nodes cannot register without them',
  '--node-container off': inContainers,
  '--node-shapes': 'its nodes are all alike',
  '--service-driver ipvs': inContainers,
  '--shutdown-grace-period': inContainers,
};

/** Each host has an audit log of its own, because processes cannot share the rotation of one file. */
const GATEWAY_ONLY = ['--audit-log-path'];

/** Throws a one-line Error for a flag that would have no effect. */
export function routeFlags(flags: SettingFlags): RoleFlags {
  const commands = processCommands();
  const routed: Record<ProcessRole, string[]> = { host: [], gateway: [], node: [] };
  const takes = (role: ProcessRole, flag: string): boolean =>
    commands[role].options.some(({ long }) => long === flag) && (role === 'gateway' || !GATEWAY_ONLY.includes(flag));
  for (const [flag, values] of Object.entries(flags)) {
    assertNotRefused(flag, values);
    if (OWN_FLAGS.includes(flag)) continue;
    const roles = (['host', 'gateway', 'node'] as const).filter((role) => takes(role, flag));
    if (roles.length === 0) throw refusal(flag, 'none of its processes has that flag');
    const words = values.length === 0 ? [flag] : values.map((value) => `${flag}=${value}`);
    for (const role of roles) routed[role].push(...words);
  }
  return routed;
}

function assertNotRefused(flag: string, values: readonly string[]): void {
  if (flag === '--runtime' && values.some(isCriRuntime)) throw refusal(`${flag} ${values.join()}`, inContainers);
  for (const spelling of [flag, ...values.map((value) => `${flag} ${value}`)]) {
    const reason = REFUSED[spelling];
    if (reason !== undefined) throw refusal(spelling, reason);
  }
}

const refusal = (flag: string, reason: string): Error =>
  new Error(`${flag} does not work in a cluster with --hosts, because ${reason}: remove it`);
