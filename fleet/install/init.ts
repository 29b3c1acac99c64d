/** `troupe init`: creates a cluster on this machine and prints the command with which other machines join. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { FIXED_PORTS, fleetPorts, STORE_PORT } from '../../schemas/fleet/fleet-ports.js';
import { type Fleet, formatOf } from '../../schemas/fleet/machines.js';
import type { SettingFlags, SettingValues } from '../../schemas/fleet/settings.js';
import { chooseServiceRange } from '../../server/control-plane/choose-service-range.js';
import { assertClusterName } from '../../server/cluster/settings.js';
import { commandLine } from '../../server/process/command-line.js';
import { settingCatalog, type SettingOptions } from '../settings/setting-flags.js';
import { ClusterClient, MACHINE_CLIENT } from '../../client/cluster-client.js';
import { findSettingsPluginProblem } from '../../server/flags/network-plugin-flags.js';
import { Progress } from '../../server/process/progress.js';
import { parseServiceRangeFlag } from '../../server/control-plane/service-ranges.js';
import { joinArgumentsOf } from '../settings/plugin-change.js';
import { checkSettings } from '../settings/check-settings.js';
import { ensureFleetCertificates } from '../state/fleet-ca.js';
import { hashCaKey } from '../../schemas/fleet/join-token.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { FleetRecords } from '../state/fleet-records.js';
import { createJoinToken } from '../join/join-tokens.js';
import { interfaceOf, ownAddress } from '../state/own-address.js';
import { ensureProcessKeys } from '../state/own-keys.js';
import { pickSettings } from '../settings/process-settings.js';
import { embedFiles } from '../settings/setting-files.js';
import { assertNoProblems } from '../state/preflight.js';
import { recordFirstRuntime } from '../state/first-runtime.js';
import { printDataPathResult } from './data-path-result.js';
import { prepareMachine, startMachine } from './machine-lifecycle.js';
import { planFirstNode, formatPlan } from './machine-plan.js';
import { readExclusion } from '../state/exclusion.js';
import { findOtherClusterProblem, hasBegunImport, recordImport } from './repeat-init.js';
import { findRepeatProblems, resumeSetup } from './repeat-join.js';
import { settingsInEffect } from '../supervisor/process-specs.js';
import { poolProblems } from '../settings/pool-problems.js';
import { joinLists } from '../../server/flags/list-flag.js';

export interface MachineSetupOptions {
  readonly fleet: string;
  readonly data: string;
  readonly name?: string;
  readonly address?: string;
  readonly runtime: string;
  readonly dryRun?: boolean;
}

export interface InitOptions extends MachineSetupOptions, SettingOptions {
  readonly cluster: string;
  readonly api?: { readonly host: string; readonly port: number };
  readonly kubeconfigMerge?: boolean;
  readonly storeAddress?: string;
  readonly apiAddress?: string;
  readonly certificateYears?: number;
}

/** The token printed by `init` lets workers join for one hour. */
const agentToken = { isControl: false, uses: 100, hours: 1 };
const passwordBytes = 32;

/** Existing data that a new cluster starts with. */
export interface InitialData {
  /** The directory that has it. */
  readonly from: string;
  /** One line each, including the fix. */
  readonly problems: readonly string[];
  /** Printed after the plan. */
  readonly notice: string;
  /**
   * Fills the data directory after packages and users have been created, replacing what an interrupted call has left.
   * Leaves no data behind if it rejects.
   */
  write(progress: Progress): Promise<void>;
}

export const init = (options: InitOptions): Promise<string> => createFleet(buildFleetConfig(options), options);

/** Returns the next steps for the user. Idempotent, even after an interruption. */
export async function createFleet(fleet: Fleet, options: InitOptions, contents?: InitialData): Promise<string> {
  const progress = new Progress();
  assertClusterName(options.cluster);
  const settings = embedFiles(withAuthorizationMode(options.settings ?? {}, fleet));
  await checkSettings(settings, options.settings);
  const pluginProblem = findSettingsPluginProblem(settings.flags, options.runtime);
  if (pluginProblem !== undefined) throw new Error(pluginProblem);
  const directory = new FleetDirectory(options.fleet);
  const wantedImport = contents && { from: contents.from, data: fleet.data };
  const isImportBegun = wantedImport !== undefined && hasBegunImport(directory, wantedImport);
  if (directory.exists && (!contents || isImportBegun)) return resumeInit(fleet, settings, options);
  if (!contents) await checkServiceRange(settings);
  const plan = await planFirstNode({
    ...options,
    ...fleet,
    newFleet: fleet,
    directory: directory.directory,
    name: fleet.machine,
    hasOwnFiles: isImportBegun,
  });
  assertNoProblems([...plan.problems, ...poolProblems(fleet, settings.flags), ...(contents?.problems ?? [])]);
  const [{ address }] = fleet.controlMachines as [Fleet['controlMachines'][0]];
  progress.print(
    `Creating cluster ${fleet.cluster} with ${fleet.machine} (${address}) as its first control-plane node:\n${formatPlan(plan)}`,
  );
  if (contents) progress.print(contents.notice);
  if (fleet.storeAddress && !fleet.apiAddress)
    progress.print('Warning: without --api-address, the API has no virtual IP, and a kubeconfig names one machine.');
  if ((options.certificateYears ?? 1) > 1)
    progress.print(`Warning: a stolen key of this cluster stays valid for up to ${options.certificateYears} years.`);
  if (options.dryRun) {
    progress.print('No changes were made (--dry-run).');
    return '';
  }
  await prepareMachine(plan, directory.directory, progress);
  recordImport(directory, wantedImport);
  await contents?.write(progress).catch((error: unknown) => {
    recordImport(directory);
    throw error;
  });
  const ports = { clock: new SystemClock(), random: new SystemRandom() };
  const isPerMachine = (flag: string) => settingCatalog().get(flag)!.isPerMachine;
  const { flags: own } = pickSettings(settings, isPerMachine);
  directory.writeSettings({ ...pickSettings(settings, (flag) => !isPerMachine(flag)), revision: 1 });
  for (const name of ['redisAdmin', 'redisReplica'] as const)
    directory.writeSecret(name, randomBytes(passwordBytes).toString('base64url'));
  ensureFleetCertificates(directory, fleet, ports);
  const since = new Date(ports.clock.now()).toISOString();
  const processes = ensureProcessKeys(directory.directory, true, options.runtime);
  directory.writeMachines([{ name: fleet.machine, address, since, ...processes, ...recordSettings(own) }]);
  recordFirstRuntime(directory, options.runtime);
  directory.write(fleet); // From here on, the cluster exists.
  await startMachine({ ...options, progress }, true);
  return reportCluster(directory, options);
}

async function resumeInit(wanted: Fleet, settings: SettingValues, options: InitOptions): Promise<string> {
  const [directory, progress] = [new FleetDirectory(options.fleet), new Progress()];
  const own = directory.read();
  const problem = readExclusion(own) ?? findOtherClusterProblem(wanted, own);
  if (problem !== undefined) assertNoProblems([problem]);
  assertNoProblems(findRepeatProblems(directory, settings, options.runtime, 'this machine already has a cluster'));
  progress.print(`${own.machine} has already created cluster ${own.cluster}.`);
  if (options.dryRun) {
    progress.print('No changes were made (--dry-run).');
    return '';
  }
  await resumeSetup(directory, options, progress);
  return reportCluster(directory, options);
}

/** The steps that follow the start of the processes. */
async function reportCluster(directory: FleetDirectory, options: InitOptions): Promise<string> {
  const [fleet, progress] = [directory.read(), new Progress()];
  const ports = { clock: new SystemClock(), random: new SystemRandom() };
  await printDataPathResult(options.data, progress);
  const token = await createInitialToken(directory, fleet, ports);
  if (options.kubeconfigMerge)
    await (await import('../../server/lifecycle/kubeconfig-merge.js')).mergeAndReport(directory.kubeconfig, progress);
  return `\nCluster ${fleet.cluster} is running.\n\n  export KUBECONFIG=${directory.kubeconfig}\n  kubectl get nodes\n\nTo add worker nodes, run this on each of them within an hour:\n\n  ${commandLine('join', [token, ...joinArgumentsOf(settingsInEffect(directory, fleet, directory.readMachines()).flags)])}\n\n\`${commandLine('machines')}\` lists the machines, and \`${commandLine('machines', ['token'])}\` creates another token.\n`;
}

/** The part of a machine record that holds its per-machine settings. */
export const recordSettings = (settings: SettingFlags): { settings?: SettingFlags } =>
  Object.keys(settings).length > 0 ? { settings } : {};

/** A migrated cluster keeps its authorization mode unless a flag overrides it. */
function withAuthorizationMode(flags: SettingFlags, { authorizationMode: mode }: Fleet): SettingFlags {
  return mode === undefined || '--authorization-config' in flags ? flags : { '--authorization-mode': [mode], ...flags };
}

/** Throws if the Service range overlaps a network of this machine, as the first host would at startup. */
async function checkServiceRange({ flags }: SettingValues): Promise<void> {
  const requested = parseServiceRangeFlag(joinLists(flags['--service-cidr']))?.range;
  if (requested !== undefined) await chooseServiceRange({ requested: requested, progress: { print: () => {} } });
}

/** The port of `--api`. Throws one line for an address or a port that a fleet cannot use. */
function apiPortOf({ api }: InitOptions): number {
  if (!api) return fleetPorts.api;
  if (!['', '0.0.0.0'].includes(api.host))
    throw new Error(
      `--api ${api.host}: the API of a fleet listens on all addresses; use --api 0.0.0.0:${api.port}, and --api-address for a virtual IP`,
    );
  if (api.port < 1024 || FIXED_PORTS.includes(api.port))
    throw new Error(
      `--api: port ${api.port} is not available: choose a port from 1024 up that the fleet does not use itself`,
    );
  return api.port;
}

/** Builds the configuration of a new cluster on this machine. Throws one line for an invalid address. */
export function buildFleetConfig(options: InitOptions): Fleet {
  const { cluster, name, address, data, storeAddress, apiAddress } = options;
  const machine = name ?? hostname().split('.')[0]!.toLowerCase();
  const own = ownAddress(address);
  const addresses = [own, storeAddress, apiAddress].flatMap((entry) => entry ?? []);
  if (new Set(addresses).size < addresses.length)
    throw new Error(`--store-address and --api-address must be two unused addresses, other than this machine's ${own}`);
  const clusterId = randomBytes(8).toString('hex');
  const controlMachines = [{ name: machine, address: own }];
  const shared = (name: string | undefined) => (name ? { address: name, interface: interfaceOf(own) } : undefined);
  const fleet: Fleet = {
    format: 1,
    cluster,
    clusterId,
    machine,
    controlMachines,
    ports: { ...fleetPorts, api: apiPortOf(options) },
    data,
    storeAddress: shared(storeAddress),
    storePort: storeAddress ? undefined : STORE_PORT,
    apiAddress: shared(apiAddress),
    certificateYears: options.certificateYears,
  };
  return { ...fleet, format: formatOf(fleet) };
}

export async function createInitialToken(
  directory: FleetDirectory,
  fleet: Fleet,
  { clock, random }: { clock: SystemClock; random: SystemRandom },
): Promise<string> {
  const client = await ClusterClient.connect({ kubeconfig: directory.kubeconfig }, MACHINE_CLIENT);
  try {
    const caHash = hashCaKey(readFileSync(directory.path('ca'), 'utf8'));
    return await createJoinToken(agentToken, { fleet, caHash, records: new FleetRecords(client), random }, clock.now());
  } finally {
    client.close();
  }
}
