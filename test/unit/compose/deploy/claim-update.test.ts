import test from 'ava';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { planStep, type Step } from '../../../../compose/deploy/plan-step.js';
import { CLAIM, FIELD_MANAGER, StackApi } from '../../../../compose/deploy/stack-api.js';
import { BACKUP_METHOD } from '../../../../schemas/backups/volume-backup.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

type Strings = Record<string, string>;

const api = new StackApi({ json: async () => ({}) } as unknown as ClusterClient, 'shop');
const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '5Gi' } }, storageClassName: 'fast' };
const fieldsOf = (map: Strings): object => Object.fromEntries(Object.keys(map).map((key) => [`f:${key}`, {}]));

function plan(before: Strings, after: Strings, labels: Strings = {}): Promise<Step> {
  const managedFields = [{ manager: FIELD_MANAGER, fieldsV1: { 'f:metadata': { 'f:annotations': fieldsOf(before) } } }];
  const metadata = { name: 'data', annotations: { ...before, others: 'x' }, managedFields };
  const live = { apiVersion: 'v1', kind: CLAIM, metadata, spec } as unknown as KubeObject;
  const wanted = { apiVersion: 'v1', kind: CLAIM, metadata: { name: 'data', labels, annotations: after }, spec: {} };
  return planStep(api, wanted, live);
}

test('an added, changed or removed label of a volume updates its claim, which keeps its size and class', async (t) => {
  const [skip, pause] = [{ [BACKUP_METHOD]: 'Skip' }, { [BACKUP_METHOD]: 'Pause' }];
  const changes: [Strings, Strings][] = [
    [{}, skip],
    [skip, pause],
    [skip, {}],
  ];
  for (const [before, after] of changes) {
    const { action, object } = await plan(before, after);
    t.deepEqual([action, object.metadata.annotations, object['spec']], ['update', after, spec]);
  }
  t.is((await plan({}, {}, { tier: 'db' })).action, 'update');
  t.is((await plan(skip, skip)).action, 'keep');
});

test('a claim keeps the node that its data was moved on', async (t) => {
  const node = { 'volume.kubernetes.io/selected-node': 'a' };
  t.is((await plan(node, {})).action, 'keep');
  t.deepEqual((await plan(node, {}, { tier: 'db' })).object.metadata.annotations, node);
});
