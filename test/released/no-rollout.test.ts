import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { type RawApi, rawApi } from '../harness/cluster/raw-api.js';
import { startTroupe } from '../harness/cluster/troupe-process.js';
import { allObjects } from '../harness/releases/all-objects.js';
import { dayAfterRecording, whyNoFixedTime } from '../harness/releases/fixed-time.js';
import { objectsOf, releases, type StoredObject, unpack } from '../harness/releases/release.js';

/** Long enough for controllers to react, if they were to. */
const SETTLE_MS = 3_000;
const WORKLOADS = ['Deployment', 'StatefulSet', 'DaemonSet', 'CronJob', 'Job'];
const REVISIONS = ['ReplicaSet', 'ControllerRevision'];
const HASH_LABELS = ['pod-template-hash', 'controller-revision-hash', 'pod-template-generation'];

/** One line for each workload, revision and pod, with everything that a rollout or a restart would change. */
function rolloutStateOf(objects: Iterable<StoredObject>, isIncluded: (object: StoredObject) => boolean): string[] {
  const lines = [...objects].filter(isIncluded).map(({ kind, metadata, status, revision }) => {
    const { name, uid, generation, deletionTimestamp, labels } = metadata;
    const restarts = status?.containerStatuses?.map(({ restartCount }: StoredObject) => restartCount);
    const hashes = HASH_LABELS.map((label) => labels?.[label]);
    return JSON.stringify({ kind, name, uid, generation, deletionTimestamp, hashes, revision, restarts });
  });
  return lines.sort();
}

/** Reads each workload and replaces it with what was read, as operators and `kubectl replace` do. */
async function sendBack(t: ExecutionContext, api: RawApi, workloads: readonly StoredObject[]): Promise<void> {
  for (const { apiVersion, kind, metadata } of workloads) {
    const target = `/apis/${apiVersion}/namespaces/${metadata.namespace}/${kind.toLowerCase()}s/${metadata.name}`;
    const { body } = await api('GET', target);
    const sent = { ...body, metadata: { ...body.metadata, resourceVersion: undefined } };
    const answer = await api('PUT', target, JSON.stringify(sent));
    t.is(answer.status, 200, answer.body.message);
  }
}

async function rollsNothingOut(t: ExecutionContext, release: string, archive: 'embedded' | 'sparse'): Promise<RawApi> {
  const before = objectsOf(release, archive);
  const data = path.join(unpack(release, archive), 'data');
  const troupe = await startTroupe(t, { data, nodes: 3, as: dayAfterRecording(release, before) });
  const api = rawApi(troupe.kubeconfig, { verifyServer: false });
  // 531b6ce only stored some workloads, which start now. A CronJob creates Jobs when it is due.
  const owners = new Set(before.flatMap(({ metadata }) => metadata.ownerReferences ?? []).map(({ uid }) => uid));
  const known = new Set(before.map(({ metadata }) => metadata.uid));
  const isIncluded = ({ kind, metadata: { uid, ownerReferences: [owner] = [] } }: StoredObject) =>
    [...WORKLOADS, ...REVISIONS, 'Pod'].includes(kind) &&
    (known.has(uid) || (owners.has(owner?.uid) && owner.kind !== 'CronJob'));
  const expected = rolloutStateOf(before, isIncluded);
  t.true(expected.some((line) => line.includes('"ReplicaSet"')) && expected.some((line) => line.includes('"Pod"')));
  await pause(SETTLE_MS);
  t.deepEqual(rolloutStateOf((await allObjects(api)).values(), isIncluded), expected, 'after the start');
  await sendBack(
    t,
    api,
    before.filter(({ kind }) => WORKLOADS.includes(kind)),
  );
  await pause(SETTLE_MS);
  t.deepEqual(rolloutStateOf((await allObjects(api)).values(), isIncluded), expected, 'after the updates');
  return api;
}

const atFixedTime = whyNoFixedTime ? test.serial.skip : test.serial;
const skipped = whyNoFixedTime ? ` (skipped: ${whyNoFixedTime})` : '';

for (const release of releases)
  atFixedTime(`no workload of ${release} rolls out, even if a client sends it back${skipped}`, async (t) => {
    await rollsNothingOut(t, release, 'embedded');
  });

atFixedTime(`workloads that 5b83b8b stored without zero values get them, and do not roll out${skipped}`, async (t) => {
  const api = await rollsNothingOut(t, '5b83b8b', 'sparse');
  const specOf = async (group: string, name: string) =>
    (await api('GET', `/apis/${group}/v1/namespaces/default/${name}`)).body.spec;
  t.false('serviceName' in objectsOf('5b83b8b', 'sparse').find(({ kind }) => kind === 'StatefulSet')!['spec']);
  t.is((await specOf('apps', 'statefulsets/db')).serviceName, '');
  t.deepEqual((await specOf('batch', 'cronjobs/yearly')).jobTemplate.metadata, {});
  t.deepEqual((await specOf('networking.k8s.io', 'networkpolicies/all')).podSelector, {});
  t.deepEqual((await specOf('apps', 'deployments/web')).template.spec.volumes[0].projected.sources, null);
});
