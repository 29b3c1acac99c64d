import test from 'ava';
import { jobStatusOf } from '../../../../../features/federation/controller/sites/batch-status.js';
import { findCopyError, updatedCopyOf } from '../../../../../features/federation/controller/sites/site-copy.js';
import { copyNameOf, hostnameOfCopiedPod, originalPodLabelsOf } from '../../../../../schemas/federation/site-copies.js';
import type { Job, KubeObject } from '../../../../../schemas/meta/object.js';

test('the names of copies are distinct and valid for every kind, however long the names are', (t) => {
  const long = 'x'.repeat(60);
  const pairs = [
    ['web-eu', '1'],
    ['web', 'eu-1'],
    ['web--eu', '1'],
    ['web', 'eu--1'],
    ['web', 'eu.1'],
    [`${long}a`, 'eu'],
    [`${long}b`, 'eu'],
    ['web', long],
  ] as const;
  const names = pairs.map(([name, site]) => copyNameOf(name, site));
  t.is(new Set(names).size, pairs.length);
  for (const name of names) t.regex(name, /^[a-z0-9][-a-z0-9]{0,50}[a-z0-9]$/);
  t.is(hostnameOfCopiedPod(`${copyNameOf('db', long)}-2`), 'db-2');
});

const objectWith = (fields: object) => ({ metadata: { name: 'web' }, ...fields }) as KubeObject;
const withPods = (spec: object) => objectWith({ spec: { template: { spec } } });

test("an override cannot change a Secret's type, or send a site's pods elsewhere", (t) => {
  const token = objectWith({ type: 'kubernetes.io/service-account-token' });
  t.regex(findCopyError(objectWith({ type: 'Opaque' }), token, 'a')!, /may not change the type/);
  t.regex(findCopyError(withPods({}), withPods({ nodeSelector: { 'troupe.dev/site': 'b' } }), 'a')!, /the site b/);
  t.regex(findCopyError(withPods({ nodeName: 'n' }), withPods({ nodeName: 'n' }), 'a')!, /remove nodeName/);
  t.is(findCopyError(withPods({}), withPods({ nodeName: 'n' }), 'a'), undefined);
});

test('a Job finishes when it has in all online sites, and fails if it has in one', (t) => {
  const time = '2026-01-01T00:00:00Z';
  const ended = (type: string) => ({
    startTime: time,
    conditions: [{ type, status: 'True', lastTransitionTime: time }],
  });
  const [complete, failed] = [
    { ...ended('Complete'), succeeded: 1, completionTime: time },
    { ...ended('Failed'), failed: 2 },
  ];
  const job = objectWith({ spec: {} }) as Job;
  t.is(jobStatusOf(job, []).conditions, undefined);
  t.like(jobStatusOf(job, [failed, { active: 1 }]), { conditions: undefined, active: 1, failed: 2 });
  const status = jobStatusOf(job, [complete, failed]);
  t.like(status, { conditions: [{ type: 'Failed' }], completionTime: undefined, succeeded: 1, failed: 2 });
  t.deepEqual(jobStatusOf({ ...job, status }, [complete, { active: 1 }]), status);
});

test('a copy that waits for its deleted volume still does when an original takes it over', (t) => {
  const waiting = {
    metadata: { annotations: { 'volume.troupe.dev/undelete': 'node-1/pvc-1' } },
    spec: { volumeName: 'pvc-1-r1' },
  };
  t.like(updatedCopyOf('persistentvolumeclaims', objectWith(waiting), objectWith({ spec: {} })), waiting);
});

test("only a pod of a site's copy has the name of the original's pod too", (t) => {
  const label = 'statefulset.kubernetes.io/pod-name';
  const originalOf = (pod: string, site?: string) =>
    originalPodLabelsOf({ [label]: pod, ...(site && { 'troupe.dev/site': site }) })?.[label];
  t.is(originalOf('my-db--s1-10', 's1'), 'my-db-10');
  t.is(originalOf(`${copyNameOf('db', 'a.b')}-0`, 'a.b'), 'db-0');
  t.is(originalOf('db--s1-0'), undefined);
  t.is(originalOf('db--old-0', 's1'), undefined);
  t.is(originalOf('db-0', 's1'), undefined);
});
