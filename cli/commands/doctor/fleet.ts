/** The checks of `troupe doctor` for a machine of a fleet. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { FleetHealth } from '../../../schemas/fleet/fleet-health.js';
import {
  type Fleet,
  hasFailoverManagers,
  localControlPlaneNode,
  usesUpdateStream,
} from '../../../schemas/fleet/machines.js';
import { commandLine } from '../../../server/process/command-line.js';
import { fetchFleetFacts } from '../../../fleet/join/join-client.js';
import type { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { describeStopped, findMachineProblems } from '../../../fleet/maintenance/machine-health.js';
import { encryptionConfigOf } from '../../../fleet/supervisor/process-specs.js';
import { availabilityWarning } from '../../../fleet/install/shared-addresses.js';
import { ClusterClient, MACHINE_CLIENT } from '../../../client/cluster-client.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { nodeStates } from '../../../fleet/settings/node-states.js';
import { SLOW_LINK_TIMEOUT_MS } from '../../../fleet/state/open-request.js';
import { searchedServers } from '../../../fleet/state/server-programs.js';
import { joinAddresses } from '../../../fleet/state/join-addresses.js';
import { measureFleet, measureNonVoting } from '../../../fleet/health/measure-fleet.js';
import { findStoreWait } from '../../../fleet/recovery/store-wait.js';
import { faultFinding, toleranceFinding } from './availability.js';
import { accessFindings } from './access.js';
import { certificateFindings } from './certificates.js';
import { dependencyFindings, runtimeProgramsOf } from './dependencies.js';
import { dataPathFindings, localDataPathFindings } from './data-path.js';
import { readPersistedMachine } from '../../../server/node/persisted-machine.js';
import { runsContainers } from '../../../server/flags/runtime-name.js';
import { modeFinding } from './files.js';
import { bad, type Finding, warn, ok } from '../../../schemas/findings/finding.js';
import { flagFindings } from './flags.js';
import { requestAnonymously } from './anonymous-request.js';
import { backupFindings } from './backups.js';
import { encryptionFindings } from './encryption.js';
import { problemFindings } from './problems.js';
import { snapshotFindings } from './snapshots.js';
import { hasLostFleetKey } from '../../../fleet/state/fleet-store-key.js';

const setCommand = (...flags: string[]) => commandLine('settings', ['set', ...flags]);
const readLog = 'read the log (journalctl -u troupe-machine, or run.log in the data directory)';

/** A worker has no kubeconfig, so only its own state is checked. Throws if nothing can be checked. */
export async function fleetFindings(directory: FleetDirectory): Promise<Finding[]> {
  const fleet = directory.read();
  assertInspectable(fleet);
  const [health, ofNonVoting, reachability] = await Promise.all([
    measureFleet(directory),
    measureNonVoting(directory),
    reachabilityFinding(directory, fleet),
  ]);
  // The finding on reachability names the nodes that do not respond.
  const faults = (health?.faults ?? ofNonVoting).filter(
    ({ part }) => part !== 'machine' || reachability.verdict === 'ok',
  );
  const [own, others] = [
    faults.filter(({ machine }) => machine === fleet.machine),
    faults.filter(({ machine }) => machine !== fleet.machine),
  ];
  const problems = [
    ...(await findMachineProblems(directory)).map((problem) => bad('processes', problem, readLog)),
    ...own.map((fault) => faultFinding('processes', fault)),
  ];
  const wait = health && (await findStoreWait(directory, health));
  const local = [
    ...(wait ? [bad('control plane', 'the API accepts no writes', wait)] : []),
    ...(problems.length > 0 ? problems : [ok('processes', `all processes of ${fleet.machine} are ready`)]),
    reachability,
    ...others.map((fault) => faultFinding('control plane', fault)),
    ...fileFindings(directory),
    ...dependencyFindings([
      ...searchedServers(directory.directory, fleet),
      ...runtimeProgramsOf(path.join(fleet.data, 'node')),
    ]),
    // A failure of the API is reported below.
    ...(await fleetDataPathFindings(directory).catch(() => ownDataPathFindings(fleet))),
  ];
  if (!health) return local;
  const encryption = encryptionConfigOf(directory);
  const audit = directory.readSettings().flags['--audit-policy']?.at(-1);
  const flags = {
    ...(encryption && { '--encryption-config': encryption }),
    ...(audit && { '--audit-policy': path.resolve(directory.directory, audit) }),
  };
  return [
    ...(await apiFindings(directory).catch((error: Error) => [bad('API', error.message, readLog)])),
    ...flagFindings(flags, setCommand),
    ...storeKeyFindings(directory, fleet),
    ...snapshotFindings(fleet.data, []),
    ...local,
    await settingsFinding(directory),
    ...(wait ? [] : availabilityFindings(fleet, health)),
  ];
}

function assertInspectable(fleet: Fleet): void {
  if (process.getuid?.() !== 0) throw new Error(`only root can read the files of ${fleet.machine}: run this with sudo`);
  if (!runningCluster(path.join(fleet.data, 'machine'))) throw new Error(describeStopped(fleet));
}

/** A control-plane node tests all nodes, or the one named `only`. Any other machine can test only itself. */
export async function fleetDataPathFindings(directory: FleetDirectory, only?: string): Promise<Finding[]> {
  const fleet = directory.read();
  assertInspectable(fleet);
  if (!localControlPlaneNode(fleet)) {
    if ((only ?? fleet.machine) === fleet.machine) return ownDataPathFindings(fleet);
    throw new Error(`${fleet.machine} can test only itself: run this on a control-plane node, or pass --kubeconfig`);
  }
  const client = await ClusterClient.connect({ kubeconfig: directory.kubeconfig }, MACHINE_CLIENT);
  return dataPathFindings(client, only).finally(() => client.close());
}

async function ownDataPathFindings({ data, machine }: Fleet): Promise<Finding[]> {
  const agent = path.join(data, 'node');
  return runsContainers(readPersistedMachine(agent)?.runtime) ? localDataPathFindings(agent, machine) : [];
}

async function apiFindings(directory: FleetDirectory): Promise<Finding[]> {
  const client = await ClusterClient.connect({ kubeconfig: directory.kubeconfig }, MACHINE_CLIENT);
  try {
    const anonymous = await requestAnonymously(client, '/api/v1/secrets?limit=1');
    const renew = `the control plane renews it; \`${commandLine('certs')}\` shows all certificates`;
    return [
      ...(await accessFindings(client, anonymous.status, setCommand)),
      ...certificateFindings(client, anonymous.certificate, renew),
      ...(await encryptionFindings(client)),
      ...(await backupFindings(client)),
      ...(await problemFindings(client)),
    ];
  } finally {
    client.close();
  }
}

async function reachabilityFinding(directory: FleetDirectory, fleet: Fleet): Promise<Finding> {
  const options = usesUpdateStream(fleet) ? { proxy: directory.readProxy(), timeoutMs: SLOW_LINK_TIMEOUT_MS } : {};
  const labels = fleet.tunnel ? [] : fleet.controlMachines.map(({ name, address }) => `${name} at ${address}`);
  const answers = joinAddresses(fleet).map((address, index) =>
    fetchFleetFacts(address, directory.secret('ca'), options).then(
      () => [],
      (error: Error) => [`${labels[index] ?? address} (${error.message})`],
    ),
  );
  const unreachable = (await Promise.all(answers)).flat();
  if (unreachable.length === 0) return ok('control plane', 'all control-plane nodes are reachable');
  const fix = `check this machine's link; otherwise start that machine, or replace it with \`${commandLine('machines', ['replace', 'NAME'])}\``;
  return bad('control plane', `no response from ${unreachable.join(', ')}`, fix);
}

async function settingsFinding(directory: FleetDirectory): Promise<Finding> {
  const states = await nodeStates(directory);
  const revisions = new Set(states.flatMap(({ status }) => status?.settings.revision ?? []));
  if (revisions.size <= 1) return ok('settings', 'all reachable control-plane nodes have the same settings');
  return warn('settings', 'the control-plane nodes have different settings', `see \`${commandLine('settings')}\``);
}

function availabilityFindings(fleet: Fleet, { voters }: FleetHealth): Finding[] {
  const warning = availabilityWarning(fleet, fleet.controlMachines.length);
  const tolerance = hasFailoverManagers(fleet) ? [toleranceFinding(voters)] : [];
  if (warning === undefined) return tolerance;
  const ofSetup = warn('high availability', warning, 'see docs/install/multi-node.md#set-up-high-availability');
  return [ofSetup, ...tolerance.filter(({ verdict }) => verdict !== 'ok')];
}

function storeKeyFindings(directory: FleetDirectory, { data }: Fleet): Finding[] {
  if (!hasLostFleetKey(directory, data)) return [];
  const fix = `if Troupe does not restore it within seconds, copy ${path.join(data, 'host', 'store.key')} there`;
  return [bad('store key', `${directory.path('storeKey')} lacks the cluster's key`, fix)];
}

function fileFindings(directory: FleetDirectory): Finding[] {
  const secrets = [
    directory.kubeconfig,
    directory.path('redisAdmin'),
    directory.path('redisReplica'),
    directory.path('storeKey'),
  ];
  const others = ['settings.json', 'tls', 'keys'].map((name) => path.join(directory.directory, name));
  const files = [...secrets, ...others].filter((file) => existsSync(file));
  const open = files.flatMap((file) => modeFinding('keys', file) ?? []).filter(({ verdict }) => verdict !== 'ok');
  return open.length > 0 ? open : [ok('keys', `only root can read the keys in ${directory.directory}`)];
}
