import test from 'ava';
import { federatedDeletion } from '../../../../../features/federation/admission/federated-deletion.js';
import { workNamespaceOf } from '../../../../../schemas/federation/cluster-profile.js';
import { FEDERATED_LABEL } from '../../../../../schemas/federation/federated-namespace.js';
import { WORK_TYPE } from '../../../../../schemas/federation/work.js';

const labels = { [FEDERATED_LABEL]: 'true' };
const namespace = { kind: 'Namespace', metadata: { name: 'shop', uid: 'shop', labels } };
const setWith = (whenDeleted: string) => ({
  kind: 'StatefulSet',
  metadata: { name: 'db', namespace: 'shop', uid: 'db' },
  spec: { volumeClaimTemplates: [{}], persistentVolumeClaimRetentionPolicy: { whenDeleted } },
});
const workOf = (member: string, key: string, manifest: { metadata: { uid: string } }) => ({
  metadata: { namespace: workNamespaceOf(member) },
  spec: { source: { key, uid: manifest.metadata.uid }, workload: { manifests: [manifest] } },
});
const works = [
  workOf('eu', 'shop/db', setWith('Retain')),
  workOf('us', 'shop/db', setWith('Delete')),
  workOf('asia', 'shop', namespace),
];

async function warningsOf(type: string, key: string, oldObject: { kind: string }): Promise<string[]> {
  const lookup = { find: () => ({ labels }), allFresh: (wanted: string) => (wanted === WORK_TYPE ? works : []) };
  const warnings: string[] = [];
  const request = { definition: { type, kind: oldObject.kind }, key, oldObject, options: {}, warnings };
  await federatedDeletion(lookup as never, { byType: () => ({}) } as never).check!(request as never);
  return warnings;
}

test('deleting a StatefulSet names the members that keep its claims, and how to delete them', async (t) => {
  const [deleted, kept] = await warningsOf('statefulsets.apps', 'shop/db', setWith('Retain'));
  t.regex(deleted!, /deletes its claims in these members: us$/);
  t.regex(kept!, /stay in these members.*: eu; .*whenDeleted=Delete/);
});

test('deleting a namespace names every member that may lose claims', async (t) => {
  const [known, possible] = await warningsOf('namespaces', 'shop', namespace);
  t.regex(known!, /deletes its claims in these members: eu, us$/);
  t.regex(possible!, /left in these members: asia$/);
});
