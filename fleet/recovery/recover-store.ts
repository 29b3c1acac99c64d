/**
 * `troupe store recover`: elects the newest copy of the store if two control-plane nodes work, and otherwise continues
 * the cluster on this node alone.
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
import { describePossibleOriginal } from '../join/find-original.js';
import { measureFleet } from '../health/measure-fleet.js';
import { readStoreMap } from '../store/read-store-map.js';
import { queryRedis } from '../store/redis-command.js';
import { restartMachine } from '../install/machine-lifecycle.js';
import { describeDataLoss } from '../store/data-loss.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { queryPeers, eraOf } from '../supervisor/peer-reports.js';
import { describeLostAddress, interfaceOf, ownAddress } from '../state/own-address.js';
import { controlPlaneOf, findRecoveryBlocker } from '../maintenance/quorum-rules.js';
import { compareCopies, newestOf } from '../failover/data-position.js';
import {
  describeCopies,
  findPrimaryCopy,
  type ManualElection,
  planManualElection,
  type StoreCopy,
  type StoreSurvey,
} from '../store/compare-copies.js';
import { describeManualElection, electNewest, observeStore } from './elect-newest.js';
import { forgetPodLeases } from './forget-pod-leases.js';
import { surveyStore } from '../store/store-survey.js';
import { toFleetSource } from '../store/etcd-members.js';

export interface RecoverOptions {
  readonly fleet: string;
  readonly yes: boolean;
  /** This node's new IP address, if that has changed. */
  readonly address?: string;
}

export async function recoverStore(options: RecoverOptions): Promise<string> {
  const progress = new Progress();
  const directory = new FleetDirectory(options.fleet);
  const fleet = directory.read();
  const copy = await describePossibleOriginal(fleet, directory);
  if (copy !== undefined) throw new Error(`cannot recover here: ${copy}`);
  const answers = localControlPlaneNode(fleet)
    ? await queryPeers(fleet, directory.secret('ca'))
    : new Map<string, Fleet>();
  const problem = findRecoveryBlocker(fleet, answers);
  if (problem !== undefined) throw new Error(problem);
  const mayElect = hasFailoverManagers(fleet) && answers.size > 0;
  const survey = await progress.step('Comparing the copies of the store', () =>
    mayElect ? observeStore(directory) : surveyStore(directory),
  );
  const primary = await findServingPrimary(survey, directory);
  if (primary)
    throw new Error(
      `recovery is not needed: ${primary.name} runs the Redis primary, and a replica confirms its writes. Replace a failed node with \`${commandLine('machines', ['replace', 'NAME'])}\``,
    );
  const plan = planManualElection(survey);
  if (plan) return recoverTogether(plan, directory, options, progress);
  assertNewestCopy(fleet.machine, survey.copies);
  if (survey.copies.length > 1) progress.print(`Compared the copies of the store:\n${describeCopies(survey.copies)}`);
  if (mayElect)
    for (const { message } of (await measureFleet(directory))?.faults ?? []) progress.print(`  - ${message}`);
  return recoverAlone([...answers.keys()], directory, options, progress);
}

/** The other two nodes may serve the store even if this one cannot reach their etcd. */
async function findServingPrimary(survey: StoreSurvey, directory: FleetDirectory): Promise<StoreCopy | undefined> {
  const primary = survey.copies.find(({ isPrimary, hasReplica }) => isPrimary && hasReplica);
  if (!primary || primary === findPrimaryCopy(survey)) return primary;
  return readStoreMap(directory).then(
    () => primary,
    () => undefined,
  );
}

async function recoverTogether(
  plan: ManualElection,
  directory: FleetDirectory,
  { yes, address }: RecoverOptions,
  progress: Progress,
): Promise<string> {
  if (address !== undefined)
    throw new Error(
      '--address applies only if this node continues alone, but two nodes work: run the command without it',
    );
  const absent = controlPlaneOf(directory.read()).names.filter(
    (name) => !plan.compared.some((copy) => copy.name === name),
  );
  progress.print(describeManualElection(plan, absent));
  if (!(await isConfirmed(`Continue with the copy on ${plan.newest.name}?`, yes, progress))) return '';
  const primary = await progress.step('Waiting for the store to accept writes', () => electNewest(plan, directory));
  const next = absent.map(
    (name) =>
      `${name} copies the store as soon as it runs. If it is lost, run \`${commandLine('machines', ['replace', name])}\`.\n`,
  );
  return `The store accepts writes again, with the Redis primary on ${primary.name}.\n${next.join('')}`;
}

function assertNewestCopy(machine: string, copies: readonly StoreCopy[]): void {
  if (copies.length === 0) return;
  const own = copies.find(({ name }) => name === machine);
  const newest = newestOf(copies);
  if (own && compareCopies(own, newest) === 0) return;
  const reason = own
    ? `has a newer copy of the store than ${machine}`
    : `has a copy of the store that responds, unlike ${machine}`;
  throw new Error(`${newest.name} ${reason}: run this command on ${newest.name}`);
}

async function isConfirmed(question: string, yes: boolean, progress: Progress): Promise<boolean> {
  if (yes) return true;
  if (!isInteractive()) throw new Error('no changes were made: pass --yes to confirm the recovery');
  const isAccepted = await confirm(question, false);
  if (!isAccepted) progress.print('No changes were made.');
  return isAccepted;
}

function describeOthers(lost: readonly string[], responding: readonly string[], fleet: Fleet): string {
  const subject = (names: readonly string[]): string => `${names.join(' and ')} ${names.length > 1 ? 'are' : 'is'}`;
  const silent = lost.length > 0 ? [`${subject(lost)} not responding.`] : [];
  if (responding.length === 0 || !hasFailoverManagers(fleet)) return silent.join('');
  return [...silent, `${subject(responding)} responding, but Redis and etcd do not work on any two nodes.`].join(' ');
}

async function recoverAlone(
  responding: readonly string[],
  directory: FleetDirectory,
  { yes, address: given }: RecoverOptions,
  progress: Progress,
): Promise<string> {
  const fleet = directory.read();
  const isMoved = describeLostAddress(fleet) !== undefined;
  if (isMoved && given === undefined)
    throw new Error(
      `this machine no longer has its IP address ${localControlPlaneNode(fleet)!.address}: specify the new one with --address`,
    );
  const address = ownAddress(given ?? localControlPlaneNode(fleet)!.address);
  const others = controlPlaneOf(fleet).names.filter((name) => name !== fleet.machine);
  const lost = others.filter((name) => !responding.includes(name));
  // etcd cannot start without the node's address, and only etcd knows which copy was the newest.
  const copy = await inspectLocalCopy(fleet, directory, hasFailoverManagers(fleet) && !isMoved);
  const isViewLost = hasFailoverManagers(fleet) && !copy.view;
  const missing = isViewLost
    ? `The last write to the copy on ${fleet.machine} was at ${copy.lastWrite.toISOString()}: later writes on other nodes are lost`
    : describeDataLoss(copy);
  progress.print(
    `${describeOthers(lost, responding, fleet)}\n${missing}.\n${fleet.machine} will continue with this data as the only control-plane node. ${others.join(' and ')} will run nothing until \`${commandLine('join')}\` is run there again, which keeps the persistent volumes. If they can reach each other but not ${fleet.machine}, switch them off first.`,
  );
  if (!(await isConfirmed(`Continue with ${fleet.machine} as the only control-plane node?`, yes, progress))) return '';
  await restartMachine(directory, progress, () =>
    becomeOnlyControlPlaneNode(withOwnAddress(fleet, { address }, interfaceOf(address)), directory),
  );
  await forgetPodLeases(directory, progress);
  const follow = commandLine('change-address', [address, '--node', fleet.machine]);
  const workers = address === localControlPlaneNode(fleet)!.address ? '' : `On each worker, run:\n\n  ${follow}\n\n`;
  const virtualIp = fleet.apiAddress
    ? `Kubeconfigs that use the virtual IP ${fleet.apiAddress.address} do not work until the cluster has three control-plane nodes again.\n\n`
    : '';
  return `\n${fleet.machine} is now the only control-plane node of cluster ${fleet.cluster}. The API is at ${address}:\n\n  export KUBECONFIG=${directory.kubeconfig}\n\n${virtualIp}${workers}To return to three control-plane nodes, join two machines with the command printed by:\n\n  ${commandLine('machines', ['token', '--control', '--uses', '2'])}\n`;
}

async function inspectLocalCopy(fleet: Fleet, directory: FleetDirectory, hasView: boolean) {
  const query = (...args: readonly string[]) => queryRedis(directory, '127.0.0.1', args);
  if (Number(await query('DBSIZE')) === 0)
    throw new Error(
      `the store on ${fleet.machine} is empty: restore a backup with \`${commandLine('restore', ['FILE'])}\``,
    );
  const mark = await query('GET', MARK_KEY);
  const register = createEtcdRegister(toFleetSource(directory), new SystemClock());
  const view = hasView ? await register.lastKnown().catch(() => undefined) : undefined;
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
