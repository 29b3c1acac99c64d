/**
 * `troupe change-address`: moves a control-plane node to another IP address, or updates another machine after such a
 * move.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ignoreTimeout, Pending, waitFor } from '../../client/wait-for.js';
import { ForegroundClock } from '../../runtime/process/clock.js';
import { type Fleet, hasFailoverManagers, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { dependencyProblem } from '../../server/dependencies/plan-dependencies.js';
import { machineAddress } from '../../server/process/machine-address.js';
import { Progress } from '../../server/process/progress.js';
import { runningCluster } from '../../server/process/run-file.js';
import {
  type AddressChange,
  formatMoveInstructions,
  findMoveProblem,
  withAddress,
  withOwnAddress,
} from './address-change.js';
import { fetchFleetFacts } from '../join/join-client.js';
import { restartMachine } from '../install/machine-lifecycle.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { describePossibleOriginal } from '../join/find-original.js';
import { queryPeers, eraOf, applyFleetFacts } from '../supervisor/peer-reports.js';
import { cidrOf, describeLostAddress, describeRejoin, interfaceOf, ownAddress } from '../state/own-address.js';
import { publishAddress } from './publish-address.js';
import { hostIn } from '../state/url-host.js';
import { poolProblems } from '../settings/pool-problems.js';
import { sharedAddressProblems, subnetProblem } from '../install/shared-addresses.js';
import { controlPlaneOf, isFixedPrimary } from '../maintenance/quorum-rules.js';
import { moveEtcdMember } from '../store/etcd-members.js';
import { describeReturn } from '../state/exclusion.js';

const LOOPBACK = '127.0.0.1';
const KUBECONFIG_WAIT_MS = 10_000;

export interface ChangeAddressOptions extends Pick<AddressChange, 'storeAddress' | 'apiAddress'> {
  readonly fleet: string;
  /** The control-plane node that has moved, if it is not this machine. */
  readonly node?: string;
}

/** Idempotent, even after an interruption. Throws one line with the cause and the fix. */
export async function changeAddress(given: string | undefined, options: ChangeAddressOptions): Promise<string> {
  const directory = new FleetDirectory(options.fleet);
  const fleet = directory.read();
  const progress = new Progress();
  if (process.getuid?.() !== 0) throw new Error('changing an address requires root: run the command with sudo');
  const { node = fleet.machine, storeAddress, apiAddress } = options;
  const isOwnMove = node === fleet.machine && localControlPlaneNode(fleet) !== undefined;
  if (!isOwnMove && (storeAddress ?? apiAddress) !== undefined)
    throw new Error('--store-address and --api-address apply only on the control-plane node that has moved');
  if (isOwnMove) return moveOwnNode({ address: ownAddress(given), storeAddress, apiAddress }, directory, progress);
  if (node !== fleet.machine) {
    await followOtherNode(node, given, directory, progress);
    return '';
  }
  if (fleet.nonVoting)
    throw new Error(`cannot change the address of the non-voting node ${node}: ${describeRejoin(fleet)}`);
  const follow = commandLine('change-address', [given ?? 'ADDRESS', '--node', fleet.controlMachines[0]!.name]);
  const advice = `${node} is a worker, which detects its own address. If a control-plane node moved, run \`${follow}\``;
  if (given !== undefined && given !== machineAddress()) throw new Error(advice);
  progress.print(advice);
  return '';
}

/** Returns what the user must do on the other nodes. */
async function moveOwnNode(change: AddressChange, directory: FleetDirectory, progress: Progress): Promise<string> {
  const fleet = directory.read();
  const { address } = change;
  const clock = new ForegroundClock();
  const peers = await queryPeers(fleet, directory.secret('ca'));
  const isOnSubnet = (other: string) => subnetProblem(other, cidrOf(address)) === undefined;
  const problem =
    (await describePossibleOriginal(fleet, directory)) ??
    findMoveProblem(fleet, change, peers, isOnSubnet) ??
    (await newSharedAddressProblem(change, directory));
  if (problem !== undefined) throw new Error(`cannot move ${fleet.machine} to ${address}: ${problem}`);
  const hasStore = isFixedPrimary(fleet.machine, controlPlaneOf(fleet));
  const publish = (hosts: readonly string[]) =>
    progress.step('Updating the address in the cluster', () => publishAddress(directory, address, hosts, clock));
  // The other nodes must know the address before this one restarts. Without them, only its own API can record it.
  if (!hasStore)
    await publish(fleet.controlMachines.flatMap((member) => (peers.has(member.name) ? member.address : [])));
  else if (peers.size > 0 && isRunning(fleet) && describeLostAddress(fleet) === undefined) await publish([LOOPBACK]);
  if (hasFailoverManagers(fleet))
    await progress.step('Updating the etcd member', () =>
      moveEtcdMember(address, { directory, fleet: () => fleet, clock }),
    );
  const moved = (from: Fleet) => withOwnAddress(from, change, interfaceOf(address));
  if (!isRunning(fleet) || JSON.stringify({ ...moved(fleet), revision: fleet.revision }) !== JSON.stringify(fleet))
    await restartMachine(directory, progress, () => directory.write(moved(directory.read())));
  if (hasStore) await publish([LOOPBACK]);
  const oldServer = `server: https://${hostIn(localControlPlaneNode(fleet)!.address)}:`;
  const isStale = () =>
    address !== localControlPlaneNode(fleet)!.address &&
    existsSync(directory.kubeconfig) &&
    readFileSync(directory.kubeconfig, 'utf8').includes(oldServer);
  const wait = { deadlineMs: KUBECONFIG_WAIT_MS, intervalMs: 200 };
  await waitFor(wait, () => isStale() && new Pending()).catch(ignoreTimeout);
  return formatMoveInstructions(directory.read(), directory.kubeconfig, isOnSubnet);
}

/** Validates virtual IPs given as flags, as `init` does. */
async function newSharedAddressProblem(change: AddressChange, directory: FleetDirectory): Promise<string | undefined> {
  const etcd = change.storeAddress === undefined ? undefined : dependencyProblem('etcd');
  if (etcd)
    return `--store-address requires etcd. ${etcd.cause}: ${etcd.fix}, then run \`systemctl disable --now etcd\``;
  const none = { storeAddress: undefined, apiAddress: undefined };
  const given = withOwnAddress({ ...directory.read(), ...none }, change, interfaceOf(change.address));
  const inPool = poolProblems({ ...given, controlMachines: [] }, directory.readSettings().flags);
  return [...(await sharedAddressProblems(given, change.address)), ...inPool][0];
}

/** The node authenticates with a certificate from the cluster's CA, so no token is needed. */
async function followOtherNode(
  node: string,
  address: string | undefined,
  directory: FleetDirectory,
  progress: Progress,
): Promise<void> {
  const fleet = directory.read();
  if (address === undefined)
    throw new Error(`--node needs the new address: \`${commandLine('change-address', ['ADDRESS', '--node', node])}\``);
  const rejection = (reason: string) => new Error(`cannot use ${address} for ${node}: ${reason}`);
  if (fleet.tunnel)
    throw rejection(
      `this worker uses a public endpoint or a proxy. Run \`${commandLine('join', ['TOKEN'])}\` with a new token`,
    );
  const facts = await fetchFleetFacts(`${hostIn(address)}:${fleet.ports.join}`, directory.secret('ca')).catch(
    (error: Error) => {
      throw rejection(`${error.message}. Check the address, and run \`${commandLine('change-address')}\` there first`);
    },
  );
  const theirs = facts.fleet;
  if (theirs.machine !== node) throw rejection(`the node at that address is ${theirs.machine}`);
  if (localControlPlaneNode(theirs)?.address !== address)
    throw rejection(`it has not moved yet. Run \`${commandLine('change-address', [address])}\` there first`);
  if (eraOf(theirs) < eraOf(fleet)) throw rejection('the cluster was restored or recovered without that node');
  const isControlPlane = localControlPlaneNode(fleet) !== undefined;
  if (isControlPlane && (eraOf(theirs) > eraOf(fleet) || !controlPlaneOf(fleet).names.includes(node)))
    throw rejection(`the two nodes no longer share a control plane. Run ${describeReturn()}`);
  const write = () =>
    isControlPlane
      ? directory.write(withAddress(directory.read(), node, address))
      : void applyFleetFacts(directory, facts);
  if (!isControlPlane || describeLostAddress(fleet) === undefined) {
    await restartMachine(directory, progress, write);
    return progress.print(`${fleet.machine} now reaches ${node} at ${address}.`);
  }
  write();
  progress.print(`The address of ${fleet.machine} has changed too: run \`${commandLine('change-address')}\` next.`);
}

const isRunning = ({ data }: Fleet): boolean => runningCluster(path.join(data, 'machine')) !== undefined;
