/**
 * The pod condition in which a node's agent lists the pod's chaos faults, so that the role `view` can see them. Each
 * has its end time, because a node that is down cannot remove it. Pure.
 */
import { FAULT_CONDITION } from '../messages/chaos.js';
import type { Pod } from '../meta/object.js';
import { formatTime, parseTime } from '../meta/time.js';
import { type PodFault, type PodFaultAction, podFaultActions } from './pod-faults-api.js';

export interface ActivePodFault {
  /** What a request to end the fault must name. */
  readonly id: string;
  readonly action: PodFaultAction;
  /** By the node's clock. The condition has whole seconds, rounded up. */
  readonly endsAtMs: number;
  /** Completes "The pod is …", for example `isolated` or `losing 20% of its packets`. */
  readonly description: string;
}

/** Each network fault adds rules that every packet of the pod passes. */
export const FAULTS_PER_POD_MAX = 16;
const ENTRY = /^(.{1,80}) until (\S{20}) \(([a-z-]{1,20}), id ([a-z0-9-]{1,40})\)$/;

/** Returns the faults that have not ended at `nowMs`. It skips what it cannot read, such as a newer kind of fault. */
export function activePodFaults(pod: Pick<Pod, 'status'>, nowMs: number): readonly ActivePodFault[] {
  const condition = pod.status?.conditions?.find(({ type }) => type === FAULT_CONDITION);
  if (condition?.status !== 'True' || !condition.message) return [];
  const faults = condition.message.split('; ', FAULTS_PER_POD_MAX).flatMap((entry) => parseEntry(entry) ?? []);
  return faults.filter(({ endsAtMs }) => endsAtMs > nowMs);
}

/** Returns the reason and message of the condition, or undefined if the pod should not have it. */
export function faultCondition(faults: readonly ActivePodFault[]): { reason: string; message: string } | undefined {
  return faults.length === 0 ? undefined : { reason: 'ChaosFault', message: faults.map(formatEntry).join('; ') };
}

export function describePodFault({ action, rate = 1, delayMs }: PodFault): string {
  if (action === 'drop-packets') return `losing ${Number((rate * 100).toFixed(2))}% of its packets`;
  if (action === 'latency') return `delayed by ${delayMs}ms`;
  return action === 'freeze' ? 'frozen' : 'isolated';
}

function formatEntry({ id, action, endsAtMs, description }: ActivePodFault): string {
  return `${description} until ${formatTime(Math.ceil(endsAtMs / 1_000) * 1_000)} (${action}, id ${id})`;
}

function parseEntry(entry: string): ActivePodFault | undefined {
  const [, description = '', time = '', name, id = ''] = ENTRY.exec(entry) ?? [];
  const action = podFaultActions.find((known) => known === name);
  return action && { id, action, endsAtMs: parseTime(time), description };
}
