/** Short digests that let an agent and its node link confirm that they agree, without sending the data again. */
import { createHash } from 'node:crypto';
import { conditionOf } from '../meta/conditions.js';
import type { Pod } from '../meta/object.js';
import { agentFingerprint } from './pod-status-merge.js';

/** 72 bits. Digests are compared only with those of the same node. */
const DIGEST_LENGTH = 12;

/** The digest of plain JSON data. It depends on the order of keys. */
export const digestOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('base64url').slice(0, DIGEST_LENGTH);

/** Covers everything in a node's pods that its agent acts on. It does not depend on the order of the pods. */
export function digestOfPods(pods: readonly Pod[]): string {
  const describe = (pod: Pod) =>
    `${agentFingerprint(pod, conditionOf(pod.status?.conditions, 'Ready')?.status)}${pod.status?.phase}`;
  return digestOf(pods.map(describe).sort());
}
