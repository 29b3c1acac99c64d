/** Short digests that let an agent and its node link confirm that they agree, without sending the data again. */
import { hash } from 'node:crypto';
import { conditionOf } from '../meta/conditions.js';
import type { Pod } from '../meta/object.js';
import { agentFingerprint } from './pod-status-merge.js';

/** 72 bits. Digests are compared only with those of the same node. */
const DIGEST_LENGTH = 12;

const digestOfText = (text: string): string => hash('sha256', text, 'base64url').slice(0, DIGEST_LENGTH);

/** The digest of plain JSON data. It depends on the order of keys. */
export const digestOf = (value: unknown): string => digestOfText(JSON.stringify(value));

const describe = (pod: Pod): string =>
  `${agentFingerprint(pod, conditionOf(pod.status?.conditions, 'Ready')?.status)}${pod.status?.phase}`;

/** Covers everything in a pod that its agent acts on, including its UID. */
export const digestOfPod = (pod: Pod): string => digestOfText(describe(pod));

/** Covers the same for all of a node's pods. It does not depend on their order. */
export const digestOfPods = (pods: readonly Pod[]): string => digestOf(pods.map(describe).sort());
