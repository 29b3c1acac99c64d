/** Backups and restores give a team nothing that its namespace's restrictions refuse. The tests build on each other. */
import test from 'ava';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';
import { skipIf } from '../../../harness/skip-if.js';
import { ProjectMachine } from './project-machine.js';

const check = skipIf(whyNoBackupCheck, test.serial);
const ENFORCE = 'pod-security.kubernetes.io/enforce';
/** No node has the label, so these pods stay Pending. */
const PENDING = { nodeSelector: { none: 'none' }, containers: [{ name: 'app', image: TEST_IMAGE }] };
let machine: ProjectMachine;

function aWorkload(kind: string, name: string, replicas: number, pod: object, more: object = {}): object {
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, annotations: 'volumes' in pod ? { 'backup.troupe.dev/include': '/data' } : {} },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod }, ...more },
  };
}

const mounting = (directory: string): object => ({
  nodeSelector: { 'kubernetes.io/hostname': 'first' },
  containers: [{ name: 'app', image: TEST_IMAGE, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
  volumes: [{ name: 'data', hostPath: { path: `${machine.home}/${directory}` } }],
});

async function create(namespace: string, ...items: object[]): Promise<void> {
  await machine.write('objects.json', { apiVersion: 'v1', kind: 'List', items });
  await machine.ok(`kubectl create -n ${namespace} -f objects.json`);
}

const namesOf = async (type: string, namespace: string): Promise<string[]> =>
  (await machine.ok(`kubectl get ${type} -n ${namespace} -o name`)).split('\n').filter(Boolean);
const exists = async (file: string): Promise<boolean> => (await machine.run(`test -e ${file}`)).code === 0;

test.before(async () => {
  if (whyNoBackupCheck) return;
  machine = new ProjectMachine();
  await machine.start('data');
  await machine.ok(`for name in used unused own; do mkdir $name; echo key > $name/key; done
    for name in small team hidden owner; do kubectl create namespace $name; done
    kubectl label namespace hidden small ${ENFORCE}=baseline
    kubectl create quota pods -n small --hard pods=2`);
  await machine.eventually('kubectl get quota pods -n small -o yaml | grep used');
  const idle = ['a', 'b', 'c'].map((name) => aWorkload('Deployment', `idle-${name}`, 0, PENDING));
  const bare = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'bare' }, spec: PENDING };
  await create('small', bare, aWorkload('Deployment', 'app', 30, PENDING), ...idle);
  await machine.ok('kubectl create quota lowered -n small --hard count/deployments.apps=1,resourcequotas=1');
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec }];
  await create('hidden', aWorkload('StatefulSet', 'db', 0, mounting('used'), { volumeClaimTemplates }));
  await create('team', ...['used', 'unused'].map((name) => aWorkload('Deployment', name, 0, mounting(name))));
  await create('owner', aWorkload('Deployment', 'own', 0, mounting('own')));
  await machine.ok('troupe backup enable $PWD/target --recovery-file recovery --data $DATA; troupe backup now');
  // The team now has snapshots of paths that its pods may not mount.
  await machine.ok(`kubectl label namespace team ${ENFORCE}=baseline; kubectl delete deployment unused -n team
    troupe backup now; rm -r used unused own`);
});

test.after.always(() => machine?.remove());

check('a host path that a claim template replaces is not backed up', async (t) => {
  t.true(await exists('target/volumes/team'));
  t.false(await exists('target/volumes/hidden'));
});

check('a restored namespace gets no more pods than its quota allows, and all the objects that it had', async (t) => {
  await machine.ok('kubectl delete namespace small; troupe restore -n small --yes');
  await machine.eventually('kubectl get events -n small | grep "exceeded quota: pods"');
  const pods = await namesOf('pods', 'small');
  t.is(pods.length, 2);
  t.true(pods.includes('pod/bare'));
  t.is((await namesOf('deployments', 'small')).length, 4);
  const { spec } = JSON.parse(await machine.ok('kubectl get quota lowered -n small -o json'));
  t.deepEqual(spec.hard, { 'count/deployments.apps': '1', resourcequotas: '1' });
});

check("a copy keeps its namespace's stricter level, and a repeated restore keeps the quota", async (t) => {
  await machine.ok(`kubectl create namespace copy; kubectl label namespace copy ${ENFORCE}=restricted`);
  const restore = 'troupe restore -n small --as copy --yes';
  t.regex(
    (await machine.run(restore)).output,
    /Pod\/bare: .*violates PodSecurity "restricted[^]*1 of \d+ objects were/,
  );
  t.deepEqual(await namesOf('pods', 'copy'), []);
  await machine.ok(`kubectl scale deployment app -n copy --replicas 0
    kubectl label --overwrite namespace copy ${ENFORCE}=privileged; ${restore}`);
  t.deepEqual(await namesOf('pods', 'copy'), ['pod/bare']);
  t.regex(await machine.ok('kubectl get namespace copy --show-labels'), /enforce=privileged/);
  t.regex(await machine.ok('kubectl get quota lowered -n copy'), /deployments.apps: 4\/1/);
});

check('no restore into the running cluster writes a host path that admission keeps from the team', async (t) => {
  for (const name of ['used', 'unused']) {
    const { code, output } = await machine.run(`troupe restore -n team --host-path ${name} --yes`);
    t.is(code, 1);
    t.regex(output, /no pod of namespace team may write there .*PodSecurity/);
  }
  await machine.ok('kubectl delete namespace team');
  t.regex((await machine.run('troupe restore -n team --host-path used --yes')).output, /team does not exist/);
  t.regex(await machine.ok('troupe restore -n team --yes'), /\/used is not restored, because no pod/);
  t.false((await exists('used')) || (await exists('unused')));
});

check("the restore of a cluster writes a stopped workload's host path only if admission allows it", async (t) => {
  await machine.replace('spare', 'new');
  const { output } = await machine.run('troupe restore --recovery-file recovery --data $DATA --yes');
  t.regex(output, /\/used is not restored, because no pod of namespace team may write there/);
  t.regex(output, /\/unused is not restored, because no pod of namespace team may write there/);
  t.false((await exists('used')) || (await exists('unused')));
  t.is(await machine.ok('cat own/key'), 'key');
  t.true((await namesOf('pods', 'small')).length <= 2);
});
