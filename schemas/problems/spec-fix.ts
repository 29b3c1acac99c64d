/** How a user changes the spec that a problem lies in. Pure, and shared with the dashboard. */
import type { ProblemReason } from './problem.js';

/** These are fixed in the spec of the owner's pods. */
const POD_REASONS: readonly ProblemReason[] = [
  'OOMKilled',
  'ImagePullFailed',
  'ContainerConfigError',
  'Unschedulable',
  'CreateFailed',
  'NotReady',
];
/** These are fixed in the owner's own spec. */
const OWNER_REASONS: readonly ProblemReason[] = [
  'AutoscalerFailing',
  'AutoscalerAtMaximum',
  'LogSinkFailing',
  'AlertReceiverFailing',
];

/** `recreate` means that the API refuses the change. Undefined if the problem lies in no spec. */
export function specFixOf(ownerKind: string, reason: ProblemReason): 'edit' | 'recreate' | undefined {
  if (OWNER_REASONS.includes(reason)) return 'edit';
  if (!POD_REASONS.includes(reason)) return undefined;
  // A pod's spec is immutable, except for its images.
  const isImmutable = ownerKind === 'Job' || (ownerKind === 'Pod' && reason !== 'ImagePullFailed');
  if (!isImmutable) return 'edit';
  // The cause may also be a lost node or a readiness gate, for which deleting the object would be bad advice.
  return reason === 'NotReady' ? undefined : 'recreate';
}

export function adviseRecreation(ownerKind: string): string {
  const [fields, object] = ownerKind === 'Job' ? ["A Job's pod template", 'Job'] : ["A pod's spec", 'pod'];
  return `${fields} cannot be edited: to change it, delete the ${object} and create it again.`;
}
