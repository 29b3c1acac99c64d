import test from 'ava';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { findStuckObject, isNameConflictInSpec } from '../../../simulator/extension/findings/settled-checks.js';
import type { Creation } from '../../../simulator/extension/findings/write-log.js';

const deleted = (finalizer: string) =>
  ({
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data', deletionTimestamp: '2026-03-01T00:00:00Z', finalizers: [finalizer] },
  }) as KubeObject;

test("a child is not stuck if only Kubernetes' own finalizer keeps it", (t) => {
  const find = (finalizer: string) =>
    findStuckObject([], [{ object: deleted(finalizer) } as Creation], () => undefined);
  t.is(find('kubernetes.io/pvc-protection'), undefined);
  t.is(find('example.test/cleanup')?.type, 'stuck-finalizer');
});

test('a conflict over a child is excused only if the spec chose its name', (t) => {
  const object = { spec: { tls: { secretName: 'web' } } } as unknown as KubeObject;
  const conflict = (name: string) => `Secret default/${name} exists and does not belong to this Site`;
  t.true(isNameConflictInSpec(object, conflict('web')));
  t.true(isNameConflictInSpec(object, conflict('web-tls')));
  t.false(isNameConflictInSpec(object, conflict('tls')));
  t.false(isNameConflictInSpec(object, 'Secret default/web is invalid'));
});
