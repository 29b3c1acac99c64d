/** Computes a ClusterProfile's status from its agent's heartbeats. It changes only on transitions. Pure. */
import {
  type ClusterProfileStatus,
  SILENT_SINCE_RESTART,
  UNSUPPORTED_VERSION,
} from '../../../schemas/federation/cluster-profile.js';
import { withCapacity } from '../../../schemas/federation/member-capacity.js';
import { type HubMark, MEMBER_SILENCE_MS, type MemberHeartbeat } from '../../../schemas/messages/member-link.js';
import { conditionOf, setCondition } from '../../../schemas/meta/conditions.js';
import type { Condition } from '../../../schemas/meta/object.js';

const HEALTHY = 'ControlPlaneHealthy';

export const markText = ({ storeGeneration, revision }: HubMark): string => `${storeGeneration}.${revision}`;

const condition = (type: string, status: Condition['status'], reason: string, message: string): Condition => ({
  type,
  status,
  reason,
  message,
});

const CONNECTED = condition(HEALTHY, 'True', 'AgentConnected', 'The agent is connected.');

const withCondition = (status: ClusterProfileStatus, next: Condition, now: string): ClusterProfileStatus => ({
  ...status,
  conditions: setCondition(status.conditions, next, now),
});

export function silentStatus(
  status: ClusterProfileStatus,
  storeGeneration: number | undefined,
  now: string,
): ClusterProfileStatus {
  if (conditionOf(status.conditions, HEALTHY)?.status === 'Unknown') return status;
  const isKnown = (status.storeGeneration ?? storeGeneration) === storeGeneration;
  const message = `The agent has sent no heartbeat for ${MEMBER_SILENCE_MS / 1_000} s.`;
  return withCondition(
    status,
    condition(HEALTHY, 'Unknown', isKnown ? 'AgentSilent' : SILENT_SINCE_RESTART, message),
    now,
  );
}

/** A refused member is held, not unreachable, because a failover would replace the workloads that it still runs. */
export function refusedStatus(
  before: ClusterProfileStatus,
  kubernetesVersion: string,
  refusal: string,
  now: string,
): ClusterProfileStatus {
  const { heldAt: _, differingWorks: __, ...rest } = before;
  const connected = withCondition({ ...rest, version: { kubernetes: kubernetesVersion } }, CONNECTED, now);
  return withCondition(connected, condition('Synced', 'False', UNSUPPORTED_VERSION, refusal), now);
}

/** `storeGeneration` is the hub's. A member becomes healthy only when it has reported its Works for that generation. */
export function reportedStatus(
  before: ClusterProfileStatus,
  { apiError, kubernetesVersion, capacity, checkedGeneration, differingWorks, accepted }: MemberHeartbeat,
  storeGeneration: number,
  now: string,
): ClusterProfileStatus {
  const measured = capacity ? withCapacity(before, capacity) : before;
  const status = kubernetesVersion ? { ...measured, version: { kubernetes: kubernetesVersion } } : measured;
  if (apiError !== undefined)
    return withCondition(status, condition(HEALTHY, 'False', 'APIUnavailable', apiError), now);
  if (checkedGeneration !== storeGeneration) return status;
  const { heldAt: _, differingWorks: __, ...healthy } = withCondition({ ...status, storeGeneration }, CONNECTED, now);
  if (!differingWorks || !accepted)
    return withCondition(healthy, condition('Synced', 'True', 'Following', 'The member follows the hub.'), now);
  const message = 'The hub has lost changes that the member has applied. The member accepts no further change.';
  const held = { ...healthy, heldAt: markText(accepted), differingWorks };
  return withCondition(held, condition('Synced', 'False', 'HubRestored', message), now);
}
