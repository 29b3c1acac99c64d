/**
 * Decides whether a control-plane node can be replaced, removed or used for recovery. Each rule returns a
 * message for the user if not. Pure.
 */
import {
  CONTROL_PLANE_NODES_MAX,
  type Fleet,
  hasFailoverManagers,
  localControlPlaneNode,
} from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { findExcludingPeer } from '../supervisor/peer-reports.js';

/** The control-plane nodes in join order, and whether failover managers elect the Redis primary among them. */
export interface ControlPlaneMembers {
  readonly names: readonly string[];
  readonly hasFailover: boolean;
}

export const controlPlaneOf = (fleet: Fleet): ControlPlaneMembers => ({
  names: fleet.controlMachines.map(({ name }) => name),
  hasFailover: hasFailoverManagers(fleet),
});

/** Without failover managers, the first node is always the primary, regardless of how many replicas it has. */
export const isFixedPrimary = (name: string, controlPlane: ControlPlaneMembers): boolean =>
  !controlPlane.hasFailover && controlPlane.names[0] === name;

export function findReplaceBlocker(name: string, controlPlane: ControlPlaneMembers): string | undefined {
  if (!isFixedPrimary(name, controlPlane)) return undefined;
  const move = `to move it, run \`${commandLine('backup', ['FILE'])}\` there and \`${commandLine('restore', ['FILE'])}\` on another machine`;
  const recover = `; if it is lost, run \`${commandLine('store', ['recover'])}\` on another control-plane node`;
  return `cannot replace ${name}, which runs the cluster's only Redis primary: ${move}${controlPlane.names.length > 1 ? recover : ''}`;
}

export function findRemoveBlocker(name: string, controlPlane: ControlPlaneMembers): string | undefined {
  if (isFixedPrimary(name, controlPlane)) return `cannot remove ${name}: it runs the cluster's only Redis primary`;
  if (!controlPlane.hasFailover || !controlPlane.names.includes(name)) return undefined;
  return `cannot remove ${name}: with fewer than ${CONTROL_PLANE_NODES_MAX} control-plane nodes, the cluster could not tolerate a failure. Use \`${commandLine('machines', ['replace', name])}\` instead`;
}

/**
 * Returns why this node cannot recover the cluster on its own. `answers` holds the other control-plane nodes'
 * responses.
 */
export function findRecoveryBlocker(fleet: Fleet, answers: ReadonlyMap<string, Fleet>): string | undefined {
  const { machine } = fleet;
  const controlPlane = controlPlaneOf(fleet);
  if (!localControlPlaneNode(fleet))
    return `${machine} is a ${fleet.nonVoting ? 'non-voting' : 'worker'} node: run this command on a surviving control-plane node`;
  if (controlPlane.names.length === 1)
    return `${machine} is already the only control-plane node: there is nothing to recover`;
  const ahead = findExcludingPeer(fleet, answers);
  if (ahead !== undefined)
    return `${ahead} reports that ${machine} is no longer part of the cluster: run \`${commandLine('join')}\` here again, which keeps the persistent volumes`;
  const [responding] = answers.keys();
  // With failover managers, the state of Redis and etcd decides.
  if (responding === undefined || controlPlane.hasFailover) return undefined;
  const primary = [machine, ...answers.keys()].find((name) => isFixedPrimary(name, controlPlane));
  return (
    primary &&
    `recovery is not needed: ${primary} runs the Redis primary, and ${primary === machine ? responding : 'it'} is responding`
  );
}
