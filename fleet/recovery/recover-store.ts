/**
 * `troupe store recover`: continues the cluster on this control-plane node alone after the others are permanently lost.
 */
import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { MARK_KEY } from '../failover/redis-state.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { type Fleet, hasFailoverManagers, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { createEtcdRegister } from '../failover/create-etcd-register.js';
import { Progress } from '../../server/process/progress.js';
import { confirm, isInteractive } from '../../server/process/prompt.js';
import { withOwnAddress } from './address-change.js';
import { runRedisCommand } from '../store/redis-command.js';
import { restartMachine } from '../install/machine-lifecycle.js';
import { describeDataLoss } from '../store/data-loss.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { queryPeers, eraOf } from '../supervisor/peer-reports.js';
import { describeLostAddress, interfaceOf, ownAddress } from '../state/own-address.js';
import { controlPlaneOf, findRecoveryBlocker } from '../maintenance/quorum-rules.js';
import { toFleetSource } from '../store/etcd-members.js';

export interface RecoverOptions {
  readonly fleet: string;
  readonly yes: boolean;
  /** This node's new IP address, if that has changed. */
  readonly address?: string;
}

export async function recoverStore({ fleet: file, yes, address: given }: RecoverOptions): Promise<string> {
  const progress = new Progress();
  const directory = new FleetDirectory(file);
  const fleet = directory.read();
  const answers = localControlPlaneNode(fleet)
    ? await queryPeers(fleet, directory.secret('ca'))
    : new Map<string, Fleet>();
  const problem = findRecoveryBlocker(fleet, answers);
  if (problem !== undefined) throw new Error(problem);
  const isMoved = describeLostAddress(fleet) !== undefined;
  if (isMoved && given === undefined)
    throw new Error(
      `this machine no longer has its IP address ${localControlPlaneNode(fleet)!.address}: specify the new one with --address`,
    );
  const address = ownAddress(given ?? localControlPlaneNode(fleet)!.address);
  const others = controlPlaneOf(fleet).names.filter((name) => name !== fleet.machine);
  const lost = others.filter((name) => !answers.has(name));
  // etcd cannot start without the node's address, and only etcd knows which copy was the newest.
  const isViewLost = isMoved && hasFailoverManagers(fleet);
  const copy = await inspectLocalCopy(fleet, directory, hasFailoverManagers(fleet) && !isViewLost);
  const missing = isViewLost
    ? `The last write to the copy on ${fleet.machine} was at ${copy.lastWrite.toISOString()}: later writes on other nodes are lost`
    : describeDataLoss(copy);
  progress.print(
    `${lost.join(' and ')} ${lost.length > 1 ? 'are' : 'is'} not responding.\n${missing}.\n${fleet.machine} will continue with this data as the only control-plane node. ${others.join(' and ')} must never start again with the old data: run \`${commandLine('reset')}\` there first. That deletes their persistent volumes, so copy those before.`,
  );
  if (!yes) {
    if (!isInteractive()) throw new Error('no changes were made: pass --yes to confirm the recovery');
    if (!(await confirm(`Continue with ${fleet.machine} as the only control-plane node?`, false))) {
      progress.print('No changes were made.');
      return '';
    }
  }
  await restartMachine(directory, progress, () =>
    becomeOnlyControlPlaneNode(withOwnAddress(fleet, { address }, interfaceOf(address)), directory),
  );
  const follow = commandLine('change-address', [address, '--node', fleet.machine]);
  const workers = address === localControlPlaneNode(fleet)!.address ? '' : `On each worker, run:\n\n  ${follow}\n\n`;
  return `\n${fleet.machine} is now the only control-plane node of cluster ${fleet.cluster}. The API is at ${address}:\n\n  export KUBECONFIG=${directory.kubeconfig}\n\n${workers}To return to three control-plane nodes, join two machines with the command printed by:\n\n  ${commandLine('machines', ['token', '--control', '--uses', '2'])}\n`;
}

async function inspectLocalCopy(fleet: Fleet, directory: FleetDirectory, hasView: boolean) {
  const query = (...args: readonly string[]) =>
    runRedisCommand(directory, '127.0.0.1', args).then((text) => text.trim());
  if (Number(await query('DBSIZE')) === 0)
    throw new Error(
      `the store on ${fleet.machine} is empty: restore a backup with \`${commandLine('restore', ['FILE'])}\``,
    );
  const mark = await query('GET', MARK_KEY);
  const view = hasView ? await createEtcdRegister(toFleetSource(directory), new SystemClock()).lastKnown() : undefined;
  const files = path.join(fleet.data, 'redis', 'appendonlydir');
  const times = readdirSync(files).map((name) => statSync(path.join(files, name)).mtimeMs);
  return {
    machine: fleet.machine,
    view,
    mark: mark === '' ? undefined : JSON.parse(mark),
    lastWrite: new Date(Math.max(...times)),
  };
}

/**
 * Assigns a new cluster ID, which excludes the old etcd members, and a new era, from which the old nodes detect that
 * they are no longer members.
 */
function becomeOnlyControlPlaneNode(fleet: Fleet, directory: FleetDirectory): void {
  rmSync(path.join(fleet.data, 'voter'), { recursive: true, force: true });
  const { name, address, publicEndpoint } = localControlPlaneNode(fleet)!;
  const machines = directory.readMachines().filter((member) => member.address === undefined || member.name === name);
  directory.writeMachines(machines.map((member) => (member.name === name ? { ...member, address } : member)));
  directory.isAuthoritative = true;
  directory.write({
    ...fleet,
    clusterId: randomBytes(8).toString('hex'),
    era: eraOf(fleet) + 1,
    joinsVoters: undefined,
    controlMachines: [{ name, address, publicEndpoint }],
  });
}
