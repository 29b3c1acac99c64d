/** A fault with its target, as a command or a plan's step describes it. `parse-action.ts` reads one. */
import { type ClusterFault, isServer } from '../schemas/chaos/faults-api.js';
import type { PodFault } from '../schemas/chaos/pod-faults-api.js';
import { durationText } from '../server/process/durations.js';
import { type PodSelection, podSelectionText } from './pod-selection.js';
import { stepWord } from './step-words.js';

export interface PodKill extends PodSelection {
  readonly kind: 'kill';
}

export interface TimedPodFault extends PodSelection {
  readonly kind: 'pod';
  readonly fault: PodFault;
}

/** `labels` selects a node, or its agent. */
export type ClusterAction = ClusterFault & { readonly labels?: string | undefined };
export type Action = ClusterAction | PodKill | TimedPodFault;

export const isPodKill = (action: Action): action is PodKill =>
  action.kind === 'kill' && (action.what === 'pod' || action.what === 'pods');

export const targetsPods = (action: Action): action is PodKill | TimedPodFault =>
  action.kind === 'pod' || isPodKill(action);

/** Whether finding the target takes the Kubernetes API, which `--bus` does not reach. */
export const needsClient = (action: Action): boolean => targetsPods(action) || action.labels !== undefined;

/** Through the API, any cluster accepts faults in pods, and kills of actors. */
export const needsAllowChaos = (action: Action): boolean =>
  !targetsPods(action) && (action.kind !== 'kill' || action.what !== 'actor');

export const needsSupervisor = (action: Action): boolean =>
  action.kind === 'outage' || (action.kind === 'kill' && isServer(action.what));

/** Formats an action in the syntax that `parseAction` reads. */
export function actionText(action: Action): string {
  if (action.kind === 'pod') return podFaultText(action);
  if (isPodKill(action)) return `kill ${podSelectionText(action)}`;
  if (action.kind === 'bus') {
    const { effect, subject, rate, delayMs, forMs } = action.fault;
    const by = effect === 'delay' ? ` --by ${durationText(delayMs)}` : '';
    return `${effect} ${stepWord(subject)} --rate ${rate}${by} --for ${durationText(forMs)}`;
  }
  const words: string[] = [action.kind === 'outage' ? action.action : action.kind, action.what];
  if (action.select !== undefined) words.push(action.select);
  if (action.labels !== undefined) words.push('-l', action.labels);
  if (action.kind !== 'kill') words.push('--for', durationText(action.forMs));
  return words.map(stepWord).join(' ');
}

function podFaultText(action: TimedPodFault): string {
  const { fault } = action;
  const rate = fault.rate ? ` --rate ${fault.rate}` : '';
  const by = fault.delayMs ? ` --by ${durationText(fault.delayMs)}` : '';
  return `${fault.action} ${podSelectionText(action)}${rate}${by} --for ${durationText(fault.forMs)}`;
}

/** Returns how long the fault lasts before it expires, or 0 for a kill. */
export function actionDurationMs(action: Action): number {
  if (action.kind === 'kill') return 0;
  return action.kind === 'pod' || action.kind === 'bus' ? action.fault.forMs : action.forMs;
}
