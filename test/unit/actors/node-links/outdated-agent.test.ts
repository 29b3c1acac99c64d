import test from 'ava';
import {
  isAnonymousResume,
  isHeldBack,
  isMarkCurrent,
  withOmittedFields,
  withOutdatedMark,
} from '../../../../actors/node-links/outdated-agent.js';
import { findInNode } from '../../../../features/problems/finder/cluster-findings.js';
import { AGENT_OUTDATED } from '../../../../schemas/kinds/core/outdated-node.js';
import { validateUpMessage } from '../../../../schemas/messages/node-link-check.js';
import type { Node, Pod } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { OLDEST_PEER } from '../../../../schemas/release.js';

const MARKED_MS = 60_000;

const statusOf = (kubeletVersion: string, ready = 'True'): Node['status'] =>
  ({ nodeInfo: { kubeletVersion }, conditions: [{ type: 'Ready', status: ready }] }) as Node['status'];
const outdated = statusOf('v1.37.0+troupe.0.2.0');
const marked = withOutdatedMark(outdated, outdated, MARKED_MS);

test('only a Node whose agent is older than the previous release is marked', (t) => {
  t.like(marked?.conditions?.at(-1), { type: AGENT_OUTDATED, status: 'True' });
  t.deepEqual([isMarkCurrent(outdated), isMarkCurrent(marked)], [false, true]);
  for (const version of [`v1.37.0+troupe.${OLDEST_PEER}`, 'v1.30.0'])
    t.deepEqual(withOutdatedMark(statusOf(version), marked, 0), statusOf(version));
});

test('the mark keeps its time, and goes with the upgrade', (t) => {
  t.deepEqual(withOutdatedMark(outdated, marked, 2 * MARKED_MS), marked);
  const upgraded = statusOf(`v1.37.0+troupe.${OLDEST_PEER}`);
  t.deepEqual(withOutdatedMark({ ...marked, nodeInfo: upgraded!.nodeInfo! }, marked, 0), upgraded);
});

test('only a new pod that has not started and is not deleted is held back', (t) => {
  const aPod = (createdMs: number, metadata = {}, status = {}): Pod =>
    ({ metadata: { creationTimestamp: formatTime(createdMs), ...metadata }, status }) as Pod;
  const [laterMs, time] = [2 * MARKED_MS, formatTime(0)];
  t.true(isHeldBack(aPod(laterMs), marked));
  t.false(isHeldBack(aPod(0), marked));
  t.false(isHeldBack(aPod(laterMs, {}, { startTime: time }), marked));
  t.false(isHeldBack(aPod(laterMs, { deletionTimestamp: time }), marked));
});

test("an outdated agent's messages are valid, and it registers instead of resuming", (t) => {
  const register = { node: { metadata: { name: 'a' }, status: {} }, incarnation: 'a' };
  t.like(validateUpMessage('register', withOmittedFields('register', register)), { claim: { standing: 'new' } });
  const heartbeat = { incarnation: 'a', desiredRevision: 3 };
  t.like(validateUpMessage('heartbeat', withOmittedFields('heartbeat', heartbeat)), heartbeat);
  t.deepEqual([isAnonymousResume('resume', {}), isAnonymousResume('resume', { incarnation: 'a' })], [true, false]);
});

test('an outdated node is a problem with the upgrade step once it is marked or offline', (t) => {
  const adviceFor = (status: Node['status']): string => {
    const node = { metadata: { name: 'a', creationTimestamp: formatTime(0) }, status } as Node;
    return findInNode(node).find(({ reason }) => reason === 'AgentOutdated')?.advice ?? '';
  };
  const ready = statusOf('v1.37.0+troupe.0.2.0', 'True');
  t.regex(adviceFor(withOutdatedMark(ready, ready, 0)), /upgrade workers start/);
  t.regex(adviceFor(statusOf('v1.37.0+troupe.0.2.0', 'Unknown')), /upgrade workers start/);
  t.is(adviceFor(ready), '', 'its agent may have been upgraded together with the control plane');
});
