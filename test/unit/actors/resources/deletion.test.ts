import test from 'ava';
import { deletionOf } from '../../../../actors/resources/deletion.js';
import { completesDeletion } from '../../../../actors/resources/update.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { job } from '../../../../schemas/kinds/batch/job.js';
import { pod } from '../../../../schemas/kinds/pod/pod.js';
import { namespace } from '../../../../schemas/kinds/core/namespace.js';
import { replicaSet } from '../../../../schemas/kinds/apps/replica-set.js';
import { ExactNumber } from '../../../../schemas/json/exact-number.js';
import type { PropagationPolicy } from '../../../../schemas/messages/resource.js';

function finalizersAfter(kind: KindDefinition, propagationPolicy?: PropagationPolicy, finalizers: string[] = []) {
  const metadata = { name: 'x', uid: 'u', resourceVersion: '1', creationTimestamp: '', finalizers };
  const object = { apiVersion: 'v1', kind: kind.kind, metadata };
  const message = propagationPolicy ? { preconditions: {}, propagationPolicy } : { preconditions: {} };
  const deletion = deletionOf(object, message, kind, 0);
  return deletion.kind === 'later' ? deletion.object.metadata.finalizers : deletion.kind;
}

test('a Job orphans its pods by default when deleted, unlike a ReplicaSet', (t) => {
  t.deepEqual(finalizersAfter(job), ['orphan']);
  t.is(finalizersAfter(job, 'Background'), 'now');
  t.deepEqual(finalizersAfter(job, undefined, ['foregroundDeletion']), ['foregroundDeletion']);
  t.is(finalizersAfter(replicaSet), 'now');
});

test('a delete without a grace period keeps the one that an earlier delete set', (t) => {
  const metadata = { name: 'x', uid: 'u', resourceVersion: '1', creationTimestamp: '' };
  const spec = { nodeName: 'n', terminationGracePeriodSeconds: 30 };
  const first = deletionOf(
    { apiVersion: 'v1', kind: 'Pod', metadata, spec },
    { preconditions: {}, gracePeriodSeconds: 300 },
    pod,
    0,
  );
  if (first.kind !== 'later') return t.fail(first.kind);
  t.is(first.object.metadata.deletionGracePeriodSeconds, 300);
  t.is(deletionOf(first.object, { preconditions: {} }, pod, 1_000).kind, 'pending');
  t.is(deletionOf(first.object, { preconditions: {}, gracePeriodSeconds: 20 }, pod, 1_000).kind, 'later');
});

test('a requested grace period overrides a terminationGracePeriodSeconds of 0, unless the pod is unbound', (t) => {
  const metadata = { name: 'x', uid: 'u', resourceVersion: '1', creationTimestamp: '' };
  const deletion = (nodeName: string | undefined, options: object) => {
    const spec = { nodeName, terminationGracePeriodSeconds: 0 };
    return deletionOf({ apiVersion: 'v1', kind: 'Pod', metadata, spec }, { preconditions: {}, ...options }, pod, 0);
  };
  t.like(deletion('n', { gracePeriodSeconds: 60 }), { object: { metadata: { deletionGracePeriodSeconds: 60 } } });
  t.is(deletion('n', {}).kind, 'now');
  t.is(deletion(undefined, { gracePeriodSeconds: 60 }).kind, 'now');
});

test('the largest int64 grace period still gives a valid deletionTimestamp', (t) => {
  const metadata = { name: 'x', uid: 'u', resourceVersion: '1', creationTimestamp: '' };
  const spec = { nodeName: 'n', terminationGracePeriodSeconds: new ExactNumber('9223372036854775807') };
  const deletion = deletionOf({ apiVersion: 'v1', kind: 'Pod', metadata, spec }, { preconditions: {} }, pod, 0);
  if (deletion.kind !== 'later') return t.fail(deletion.kind);
  t.true(Number.isSafeInteger(deletion.object.metadata.deletionGracePeriodSeconds));
  t.regex(deletion.object.metadata.deletionTimestamp!, /^2286-/);
});

test('a custom kind that is named Namespace is deleted like any other', (t) => {
  const own = { ...replicaSet, type: 'namespaces.example.com', group: 'example.com', kind: 'Namespace' };
  const metadata = { name: 'x', uid: 'u', resourceVersion: '1', creationTimestamp: '' };
  const object = { apiVersion: 'example.com/v1', kind: 'Namespace', metadata, spec: { finalizers: ['own'] } };
  t.is(deletionOf(object, { preconditions: {} }, own, 0).kind, 'now');
  const deleted = { ...object, metadata: { ...metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } };
  t.true(completesDeletion(deleted, own));
  t.false(completesDeletion(deleted, namespace));
});

test('a terminating namespace has a deletionTimestamp but no grace period', (t) => {
  const metadata = { name: 'x', uid: 'u', resourceVersion: '1', creationTimestamp: '' };
  const stored = { apiVersion: 'v1', kind: 'Namespace', metadata, spec: { finalizers: ['kubernetes'] } };
  const deletion = deletionOf(stored, { preconditions: {} }, namespace, 0);
  if (deletion.kind !== 'later') return t.fail(deletion.kind);
  t.is(deletion.object.metadata.deletionTimestamp, '1970-01-01T00:00:00Z');
  t.false('deletionGracePeriodSeconds' in deletion.object.metadata);
});
