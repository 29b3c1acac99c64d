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
  return `${lost} doesn't answer, and without it ${name} can't be spared for a moment`;
}

export function whyNotReplaced(name: string, control: Control): string | undefined {
  if (!hasOnlyMaster(name, control)) return undefined;
  const move = `\`${commandLine('backup', ['FILE'])}\` there and \`${commandLine('restore', ['FILE'])}\` on another machine move it`;
  const recover = `; if it is lost, \`${commandLine('store', ['recover'])}\` on another control machine goes on without it`;
  return `${name} has the only master of the cluster's store: ${move}${control.names.length > 1 ? recover : ''}`;
}

export function whyNotRemoved(name: string, control: Control): string | undefined {
  if (hasOnlyMaster(name, control)) return `${name} has the cluster's store, and nothing goes on without it`;
  if (!control.hasKeepers || !control.names.includes(name)) return undefined;
  return `${name} is one of ${CONTROL_MACHINES_MAX} control machines, and with two no other one could die: \`${commandLine('machines', ['replace', name])}\` gives its place to another one`;
}

/**
 * Returns why this node cannot recover the cluster on its own. `answers` holds the other control-plane nodes'
 * responses.
 */
export function whyNotRecovered(fleet: Fleet, answers: ReadonlyMap<string, Fleet>): string | undefined {
  const { machine } = fleet;
  const control = controlOf(fleet);
  if (!ownControl(fleet)) return `${machine} runs pods alone: type this on a control machine that is left`;
  if (control.names.length === 1) return `${machine} is the only control machine: there is nobody to go on without`;
  const ahead = leftBehindBy(fleet, answers);
  if (ahead !== undefined)
    return `${ahead} has gone on without ${machine} already: \`${commandLine('reset')}\` here, then join`;
  const [living] = answers.keys();
  if (living === undefined) return undefined;
  if (control.hasKeepers)
    return `${living} answers: two of three control machines go on by themselves. \`${commandLine('machines', ['replace', 'NAME'])}\` gives the lost one's place to another one`;
  const master = [machine, ...answers.keys()].find((name) => hasOnlyMaster(name, control));
  return (
    master && `${master} has the store's master, and ${master === machine ? living : 'it'} answers: nothing is lost`
  );
}
