import test from 'ava';
import { worksView } from '../../../../../features/federation/controller/objects/work-view.js';
import { workReportOf } from '../../../../../schemas/federation/federation-report.js';
import type { Work } from '../../../../../schemas/federation/work.js';

test('a stop that an earlier agent has taken for Orphan stays pending, and is reported', (t) => {
  const manifests = [{ kind: 'StatefulSet', metadata: { name: 'db', annotations: { 'troupe.dev/removal': 'Stop' } } }];
  const outcomeOf = (reason: string) => {
    const work = {
      metadata: { namespace: 'troupe-member-eu', generation: 2 },
      spec: { tombstone: 'Orphan', source: { type: 'statefulsets.apps', key: 'shop/db' }, workload: { manifests } },
      status: { observedGeneration: 2, conditions: [{ type: 'Deleted', status: 'True', reason }] },
    } as unknown as Work;
    return [worksView.project(work, 'troupe-member-eu/db')?.isDeleted, workReportOf(work).state];
  };
  t.deepEqual(outcomeOf('Deleted'), [false, 'Failed']);
  t.deepEqual(outcomeOf('Stopped'), [true, 'Deleting']);
});

test('a Job that has failed needs its Secrets no more', (t) => {
  const manifests = [{ kind: 'Job', metadata: { name: 'migrate' }, spec: { secretRef: { name: 'login' } } }];
  const referencesOf = (status: string) => {
    const work = {
      metadata: { namespace: 'troupe-member-eu' },
      spec: { runOnce: true, source: { type: 'jobs.batch', key: 'shop/migrate' }, workload: { manifests } },
      status: { conditions: [], object: { status: { conditions: [{ type: 'Failed', status }] } } },
    } as unknown as Work;
    return worksView.project(work, 'troupe-member-eu/migrate')!.references;
  };
  t.deepEqual(referencesOf('False'), ['secrets|shop/login']);
  t.is(referencesOf('True'), undefined);
});
