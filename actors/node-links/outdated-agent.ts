/**
 * All that a node link knows about agents older than `OLDEST_PEER`. Refusing one would evict its pods, end its pod
 * lease and exclude it from rollouts. So it keeps its session, its Node is marked, and new pods are held back. Pure.
 */
import {
  AGENT_OUTDATED,
  describeOutdatedNode,
  isOutdatedNode,
  UPGRADE_NODE_ADVICE,
} from '../../schemas/kinds/core/outdated-node.js';
import type { UpMethod } from '../../schemas/messages/node-link-check.js';
import { WITHHELD_PODS_FEATURE } from '../../schemas/messages/node-link.js';
import type { Node, Pod } from '../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../schemas/meta/time.js';

type NodeStatus = Node['status'];
type NodeCondition = NonNullable<NonNullable<NodeStatus>['conditions']>[number];

/** No store has this generation, so an agent that has missed a change gets a snapshot. */
const UNKNOWN_GENERATION = Number.MAX_SAFE_INTEGER;

/** Values for the required fields that outdated agents omit. */
const omittedFields: Readonly<Partial<Record<UpMethod, object>>> = {
  register: { claim: { standing: 'new' }, actor: { restarts: 0 }, format: 1 },
  heartbeat: { actor: { restarts: 0 }, storeGeneration: UNKNOWN_GENERATION },
};

const isRecord = (message: unknown): message is Readonly<Record<string, unknown>> =>
  typeof message === 'object' && message !== null;

/** Returns the message, which is not validated yet, as a supported agent would send it. */
export function withOmittedFields(method: UpMethod, message: unknown): unknown {
  const omitted = omittedFields[method];
  return omitted && isRecord(message) ? { ...omitted, ...message } : message;
}

/** An outdated agent does not say whose session it resumes, so it must register instead. */
export const isAnonymousResume = (method: UpMethod, message: unknown): boolean =>
  method === 'resume' && isRecord(message) && message['incarnation'] === undefined;

const findMark = (status: NodeStatus): NodeCondition | undefined =>
  status?.conditions?.find(({ type }) => type === AGENT_OUTDATED);

/** Whether the Node has the condition exactly if its agent is outdated. */
export const isMarkCurrent = (status: NodeStatus): boolean =>
  isOutdatedNode(status) === (findMark(status) !== undefined);

/** Adds or removes the condition. It keeps the transition time that it has in `stored`. */
export function withOutdatedMark(status: NodeStatus, stored: NodeStatus, nowMs: number): NodeStatus {
  const isOutdated = isOutdatedNode(status);
  if (!isOutdated && !findMark(status)) return status;
  const conditions = (status?.conditions ?? []).filter(({ type }) => type !== AGENT_OUTDATED);
  if (isOutdated)
    conditions.push({
      type: AGENT_OUTDATED,
      status: 'True',
      reason: 'UnsupportedVersion',
      message: `${describeOutdatedNode(status)} ${UPGRADE_NODE_ADVICE}`,
      lastTransitionTime: findMark(stored)?.lastTransitionTime ?? formatTime(nowMs),
    });
  return { ...status, conditions };
}

/**
 * Whether a pod that bypassed the scheduler is kept from the agent. One from before the mark is always sent: the agent
 * may have started it while offline, and would remove it. So is a deleted one, whose removal the agent must confirm.
 */
export function isHeldBack({ metadata, status }: Pod, stored: NodeStatus): boolean {
  const markedAt = findMark(stored)?.lastTransitionTime;
  if (!markedAt || status?.startTime || metadata.deletionTimestamp) return false;
  return parseTime(metadata.creationTimestamp) > parseTime(markedAt);
}

/** Some outdated agents would take a withheld pod for a deleted one, and remove it. */
export const understandsWithheldPods = (status: NodeStatus): boolean =>
  !isOutdatedNode(status) || status?.declaredFeatures?.includes(WITHHELD_PODS_FEATURE) === true;
