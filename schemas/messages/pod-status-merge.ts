/** Merges an agent's reported pod status with the stored one to get the status to commit. Pure. */
import { FAULT_CONDITION } from './chaos.js';
import { CLAIM_FIELDS } from '../kinds/pod/claim-fields.js';
import { deepEqual } from '../meta/deep-equal.js';
import type { Condition, Pod, PodStatus } from '../meta/object.js';
import { isTerminalPhase } from '../meta/pod-phase.js';
import { PULLED_CONDITION } from '../sites/image-pulls.js';
import { SPARE_CONDITION } from '../kinds/pod/spares.js';

/**
 * Preserves the pod's claims, and the conditions set by the scheduler and for readiness gates. A terminal phase never
 * changes. Returns undefined if there is nothing to commit.
 */
export function mergePodStatus(pod: Pod, reported: PodStatus): PodStatus | undefined {
  const current = pod.status ?? {};
  if (isTerminalPhase(current.phase) && !isTerminalPhase(reported.phase)) return undefined;
  const { reason: _reason, message: _message, ...kept } = current;
  const merged: PodStatus = { ...kept, ...reported, conditions: conditionsOf(current, reported) };
  for (const field of CLAIM_FIELDS) {
    if (current[field]) Object.assign(merged, { [field]: current[field] });
    else if (field in merged) delete merged[field];
  }
  if (isTerminalPhase(current.phase)) merged.phase = current.phase;
  if (!reported.conditions && !merged.conditions?.length) delete merged.conditions;
  return deepEqual(merged, current) ? undefined : merged;
}

function conditionsOf(current: PodStatus, reported: PodStatus): PodStatus['conditions'] {
  const existing = (current.conditions ?? []) as Condition[];
  const scheduled = existing.find(({ type }) => type === 'PodScheduled');
  // The agent's copies of conditions that other components own may be stale.
  const agentConditions = ((reported.conditions ?? []) as Condition[]).filter(isAgentCondition);
  const own = agentConditions.map((condition) => {
    if (condition.type !== 'PodScheduled' || scheduled?.status !== 'True') return condition;
    return {
      ...condition,
      ...scheduled,
      ...(condition.observedGeneration ? { observedGeneration: condition.observedGeneration } : {}),
    };
  });
  const types = new Set(own.map(({ type }) => type));
  return [
    ...own,
    ...existing.filter(({ type }) => !types.has(type) && !TRANSIENT_CONDITIONS.has(type)),
  ] as PodStatus['conditions'];
}

/** Conditions that the agent removes when they no longer apply. */
const TRANSIENT_CONDITIONS = new Set([
  'PodResizePending',
  'PodResizeInProgress',
  PULLED_CONDITION,
  SPARE_CONDITION,
  FAULT_CONDITION,
]);
const AGENT_CONDITIONS = new Set([
  'PodReadyToStartContainers',
  'Initialized',
  'Ready',
  'ContainersReady',
  'PodScheduled',
  'AllContainersRestarting',
  ...TRANSIENT_CONDITIONS,
]);

/** Other components also set DisruptionTarget, so its reason decides. */
const isAgentCondition = ({ type, reason }: Condition): boolean =>
  AGENT_CONDITIONS.has(type) || (type === 'DisruptionTarget' && reason === 'TerminationByKubelet');

/**
 * Returns a fingerprint that changes exactly when the pod must be sent to the agent again. The agent's own status
 * reports do not change it. `foreignReadiness` is the readiness that other components have reported for the pod.
 */
export function agentFingerprint({ metadata, status }: Pod, foreignReadiness?: string): string {
  const gates = ((status?.conditions ?? []) as Condition[]).filter(({ type }) => !AGENT_CONDITIONS.has(type));
  return JSON.stringify([
    metadata.uid,
    metadata.generation,
    metadata.deletionTimestamp,
    metadata.deletionGracePeriodSeconds,
    metadata.labels,
    metadata.annotations,
    gates,
    foreignReadiness,
  ]);
}
