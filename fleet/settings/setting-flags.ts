/**
 * The flags that are settings of a fleet. They are derived from the definitions of `host`, `gateway` and `node`: a flag
 * of one of these commands is a setting unless it is excluded here, and goes to each process whose command defines it.
 */
import { isDeepStrictEqual } from 'node:util';
import { Command, Option } from 'commander';
import { EXTERNAL_ADDRESS_FLAG } from '../../schemas/addresses/external-address.js';
import type { SettingFlags } from '../../schemas/fleet/settings.js';
import { defineGateway, defineHost, defineNode, defineUp } from '../../server/flags/process-flags.js';
import { commandLine } from '../../server/process/command-line.js';

const processRoles = ['host', 'gateway', 'node'] as const;
export type ProcessRole = (typeof processRoles)[number];

export interface Setting {
  readonly flag: string;
  readonly option: Option;
  /** The processes that get the flag. */
  readonly roles: readonly ProcessRole[];
  /** Its value is the name of a file or a directory. */
  readonly isPath: boolean;
  /** It describes one machine, so it has no cluster-wide value. */
  readonly isPerMachine: boolean;
}

const ownServers = 'a fleet runs its own NATS and Redis';
const oneNode = 'each machine of a fleet is one node; `troupe up` simulates many';
const noLocalDashboard = 'a fleet serves no dashboard on 127.0.0.1; run `troupe dashboard`';
const chosenOnce = 'it is chosen by `troupe init` for the life of the cluster';
const chosenOnJoin = 'it is chosen when a machine joins; reset the machine and join it again';

/**
 * The flags of `up`, `host`, `gateway` and `node` that are not settings, each with the reason. `init` defines some of
 * them itself.
 */
export const excludedFlags: Readonly<Record<string, string>> = {
  '--api': chosenOnce,
  '--cluster': chosenOnce,
  '--certificate-years': chosenOnce,
  '--data': chosenOnJoin,
  '--name': chosenOnJoin,
  '--runtime': chosenOnJoin,
  '--node-container': 'the nodes of a fleet run on their machines, as root',
  '--nodes': oneNode,
  '--node-shapes': oneNode,
  '--exact-name': oneNode,
  '--hosts': 'in a fleet, only a non-voting control-plane node has a number of hosts, which `troupe join` sets',
  '--bus': ownServers,
  '--bus-password-file': ownServers,
  '--bus-nkey-file': ownServers,
  '--bus-creds-file': ownServers,
  '--control-plane-endpoints': ownServers,
  '--ca-file': ownServers,
  '--store': ownServers,
  '--store-password-file': ownServers,
  '--store-ca-file': ownServers,
  '--durability': 'a fleet chooses the durability by the number of its control-plane nodes',
  '--replicas': 'a fleet chooses the durability by the number of its control-plane nodes',
  '--allow-chaos': 'a fleet never accepts injected faults',
  '--advertise-cluster-ip': "a fleet's gateways listen on addresses that pods reach",
  '--demo': 'the demo runs with `troupe up`; in a fleet, apply deploy/examples/hello.yaml',
  '--edge-address': "a fleet's ingress proxy listens on each node's address",
  '--dashboard-port': noLocalDashboard,
  '--no-dashboard': noLocalDashboard,
  '--detach': 'a fleet always runs in the background',
  '--no-detach': 'a fleet always runs in the background',
  '--config': 'only `troupe init` and `troupe join` read a configuration file; pass the settings as flags',
  '--yes': 'a fleet installs missing packages without asking; --dry-run lists them',
  '--kubeconfig-merge': 'only `troupe init` merges the kubeconfig',
};

/** Aliases used by Kubernetes and k3s. */
export const flagAliases: Readonly<Record<string, string>> = {
  '--audit-policy-file': '--audit-policy',
  '--encryption-provider-config': '--encryption-config',
  '--tls-san': '--apiserver-cert-extra-sans',
  '--node-label': '--node-labels',
  '--node-taint': '--node-taints',
  '--register-with-taints': '--node-taints',
};

/** Builds fresh definitions of `up`, `host`, `gateway` and `node` under one parent command. */
export function processCommands(): Readonly<Record<ProcessRole | 'up', Command>> {
  const program = new Command('troupe');
  return {
    up: defineUp(program),
    host: defineHost(program),
    gateway: defineGateway(program),
    node: defineNode(program),
  };
}

let catalog: ReadonlyMap<string, Setting> | undefined;

/** All settings by flag. */
export function settingCatalog(): ReadonlyMap<string, Setting> {
  if (catalog) return catalog;
  const commands = processCommands();
  const settings = new Map<string, Setting>();
  // The first definition wins: `node` has the defaults of a fleet's agents, and the help of `up` omits "must match on
  // all".
  for (const option of [commands.node, commands.up, commands.host, commands.gateway].flatMap(
    (command) => command.options,
  )) {
    const flag = option.long!;
    const roles = processRoles.filter((role) => commands[role].options.some(({ long }) => long === flag));
    if (roles.length === 0 || settings.has(flag) || flag in excludedFlags || flag in flagAliases) continue;
    const isPath = /<(file|folder|dir|directory)>/.test(option.flags);
    const isPerMachine =
      ['--node-labels', '--node-taints', EXTERNAL_ADDRESS_FLAG].includes(flag) || (isPath && roles.join() === 'node');
    settings.set(flag, { flag, option, roles, isPath, isPerMachine });
  }
  catalog = settings;
  return settings;
}

export const isNodeSetting = (flag: string): boolean => settingCatalog().get(flag)?.roles.join() === 'node';

export interface SettingOptions {
  /** The raw values from the command line. */
  readonly settings?: SettingFlags;
}

/** Drops the earlier values of a repeated flag if its parser would. */
function withOccurrence(flag: string, earlier: readonly string[], text: string): readonly string[] {
  const { parseArg } = settingCatalog().get(flag)!.option;
  if (!parseArg || earlier.length === 0) return [text];
  const parse = (texts: readonly string[]): unknown =>
    texts.reduce<unknown>((before, one) => parseArg(one, before), undefined);
  return isDeepStrictEqual(parse([...earlier, text]), parse([text])) ? [text] : [...earlier, text];
}

/**
 * Adds all settings to a command, whose action receives them as `settings`. An excluded flag that the command does not
 * define itself is rejected with the reason.
 */
export function withSettings(command: Command, isListed: (setting: Setting) => boolean = () => true): Command {
  const collect = (flag: string) => (value: string | undefined) => {
    const before: SettingFlags = command.getOptionValue('settings') ?? {};
    const values = value === undefined ? [] : withOccurrence(flag, before[flag] ?? [], value);
    command.setOptionValue('settings', { ...before, [flag]: values });
  };
  for (const setting of settingCatalog().values()) {
    const { flag, option } = setting;
    const copy = Object.assign(new Option(option.flags), option).hideHelp(option.hidden || !isListed(setting));
    command.addOption(copy.helpGroup(isNodeSetting(flag) ? 'Node settings:' : 'Control plane settings:'));
    command.on(`option:${option.name()}`, collect(flag));
  }
  for (const [alias, flag] of Object.entries(flagAliases))
    command.addOption(new Option(`${alias} <value>`).hideHelp()).on(`option:${alias.slice(2)}`, collect(flag));
  for (const [flag, reason] of Object.entries(excludedFlags)) {
    if (command.options.some(({ long }) => long === flag)) continue;
    command.addOption(new Option(`${flag} [value]`).hideHelp()).on(`option:${flag.slice(2)}`, () => {
      throw new Error(`${flag} does not apply here: ${reason}`);
    });
  }
  return command;
}

/** Resolves a name such as `dns`, `--dns` or an alias to its flag. Throws one line if it is not a setting. */
export function resolveSettingName(name: string): string {
  const typed = `--${name.replace(/^--/, '')}`;
  const flag = flagAliases[typed] ?? typed;
  if (settingCatalog().has(flag)) return flag;
  const reason = excludedFlags[flag] ?? `\`${commandLine('settings', ['set', '--help'])}\` lists them`;
  throw new Error(`${typed} is not a setting: ${reason}`);
}
