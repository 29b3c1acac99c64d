/**
 * Decides whether a control-plane node can be drained, replaced, removed or used for recovery. Each rule returns a
 * message for the user if not. Pure.
 */
import { CONTROL_MACHINES_MAX, type Fleet, hasKeepers, ownControl } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { leftBehindBy } from '../supervisor/fleet-news.js';

/** The control-plane nodes in join order, and whether failover managers elect the Redis primary among them. */
export interface Control {
  readonly names: readonly string[];
  readonly hasKeepers: boolean;
}

export const controlOf = (fleet: Fleet): Control => ({
  names: fleet.controlMachines.map(({ name }) => name),
  hasKeepers: hasKeepers(fleet),
});

/** Without failover managers, the first node is always the primary, regardless of how many replicas it has. */
export const hasOnlyMaster = (name: string, control: Control): boolean =>
  !control.hasKeepers && control.names[0] === name;

/** `responding` lists the control-plane nodes that respond. A quorum needs both of the other two. */
export function whyNotSpared(name: string, control: Control, living: readonly string[]): string | undefined {
  const lost = control.names.find((other) => other !== name && !living.includes(other));
  if (!control.hasKeepers || lost === undefined) return undefined;
  return `cannot take ${name} out of service: ${lost} is not responding, so the control plane would lose its quorum`;
}

export function whyNotReplaced(name: string, control: Control): string | undefined {
  if (!hasOnlyMaster(name, control)) return undefined;
  const move = `to move it, run \`${commandLine('backup', ['FILE'])}\` there and \`${commandLine('restore', ['FILE'])}\` on another machine`;
  const recover = `; if it is lost, run \`${commandLine('store', ['recover'])}\` on another control-plane node`;
  return `cannot replace ${name}, which runs the cluster's only Redis primary: ${move}${control.names.length > 1 ? recover : ''}`;
}

export function whyNotRemoved(name: string, control: Control): string | undefined {
  if (hasOnlyMaster(name, control)) return `cannot remove ${name}: it runs the cluster's only Redis primary`;
  if (!control.hasKeepers || !control.names.includes(name)) return undefined;
  return `cannot remove ${name}: with fewer than ${CONTROL_MACHINES_MAX} control-plane nodes, the cluster could not tolerate a failure. Use \`${commandLine('machines', ['replace', name])}\` instead`;
}

/**
 * Returns why this node cannot recover the cluster on its own. `answers` holds the other control-plane nodes'
 * responses.
 */
export function whyNotRecovered(fleet: Fleet, answers: ReadonlyMap<string, Fleet>): string | undefined {
  const { machine } = fleet;
  const control = controlOf(fleet);
  if (!ownControl(fleet)) return `${machine} is a worker node: run this command on a surviving control-plane node`;
  if (control.names.length === 1)
    return `${machine} is already the only control-plane node: there is nothing to recover`;
  const ahead = leftBehindBy(fleet, answers);
  if (ahead !== undefined)
    return `${ahead} reports that ${machine} is no longer part of the cluster: run \`${commandLine('reset')}\` here and join again`;
  const [living] = answers.keys();
  if (living === undefined) return undefined;
  if (control.hasKeepers)
    return `recovery is not needed: ${living} is responding, and two of three control-plane nodes form a quorum. Replace the failed node with \`${commandLine('machines', ['replace', 'NAME'])}\``;
  const master = [machine, ...answers.keys()].find((name) => hasOnlyMaster(name, control));
  return (
    master &&
    `recovery is not needed: ${master} runs the Redis primary, and ${master === machine ? living : 'it'} is responding`
  );
}
