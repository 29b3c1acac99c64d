/** The commands for claims and namespaces, on one real node with a directory as the target. The tests build on each other. */
import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import test from 'ava';
import Docker from 'dockerode';
import { shellWord } from '../../../../schemas/text/shell-word.js';
import { until } from '../../../harness/deadlines.js';
import { aDatabase } from '../../../harness/fixtures/a-workload.js';
import { ensureTestImage, TEST_IMAGE } from '../../../harness/cluster/images.js';
import { skipIf } from '../../../harness/skip-if.js';
import {
  commandOf,
  newDataDirectory,
  removeTroupe,
  runTroupe,
  startTroupe,
  type TroupeProcess,
} from '../../../harness/cluster/troupe-process.js';
import { provideRestic, whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';

const check = skipIf(whyNoBackupCheck, test.serial);
const CLAIM = 'shop/data-db-0';
const LONG_MS = 180_000;
const COMPOSE = `services:
  notes:
    image: ${TEST_IMAGE}
    command: [sleep, '10000']
    stop_grace_period: 0s
    labels: {backup.troupe.dev/command: echo dumped}
    volumes: [notes:/data]
volumes: {notes: {name: notes, labels: {backup.troupe.dev/method: Command}}}`;
let troupe: TroupeProcess;
let home: string;

/** `~` is the test's directory. Returns both outputs. */
async function run(line: string, cluster = `--data ${troupe.dataDirectory}`): Promise<string> {
  const { stdout, stderr } = await runTroupe(`${line} ${cluster}`.trim().replaceAll('~', home).split(' '));
  return stderr + stdout;
}
const asEditor = (line: string) => run(line, '--kubeconfig ~/ann');
const k = (line: string, namespace = 'shop') => troupe.kubectl.in(namespace).ok(line);
const get = (line: string, namespace = 'shop') => troupe.kubectl.in(namespace).get(line);

async function shell(script: string, namespace = 'shop'): Promise<string> {
  const attempt = () => troupe.kubectl.in(namespace).run(['exec', 'db-0', '--', 'sh', '-c', script]);
  return (await until(attempt, ({ code }) => code === 0, LONG_MS)).stdout.trim();
}

test.before(async () => {
  if (whyNoBackupCheck) return;
  await Promise.all([provideRestic(), ensureTestImage(new Docker())]);
  home = newDataDirectory();
  troupe = await startTroupe(undefined, { runtime: 'docker' });
  writeFileSync(path.join(home, 'compose.yaml'), COMPOSE);
  await run('stack deploy shop -c ~/compose.yaml');
  await troupe.kubectl.in('shop').apply(aDatabase(TEST_IMAGE));
  await k('create service nodeport web --tcp=80 --node-port=30080');
  await k('create ingress web --rule=shop.example/=web:80');
  await k(`create job migrate --image=${TEST_IMAGE} -- true`);
  await k('create rolebinding ann --clusterrole=edit --user=ann');
  const ownerReferences = [
    { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: (await get('sts db')).metadata.uid },
  ];
  await troupe.kubectl
    .in('shop')
    .apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'password', ownerReferences } });
  const [spec, size] = [{ storageClassName: '', accessModes: ['ReadWriteOnce'] }, { storage: '1Gi' }];
  const named = { apiVersion: 'v1', metadata: { name: 'static' } };
  await troupe.kubectl.in('shop').apply(
    { ...named, kind: 'PersistentVolume', spec: { ...spec, capacity: size, hostPath: { path: home } } },
    {
      ...named,
      kind: 'PersistentVolumeClaim',
      spec: { ...spec, resources: { requests: size }, volumeName: 'static' },
    },
  );
  await run('user add ann --out ~/ann');
  await shell('echo paid > /data/order');
  await k('wait job/migrate --for=condition=Complete --timeout=180s');
  await run('backup enable ~/target --recovery-file ~/recovery');
});

test.after.always(async () => {
  if (troupe) await removeTroupe(troupe);
  if (home) rmSync(home, { recursive: true, force: true });
});

check("a namespace's editor backs up across a crash of the control plane, and gets nothing more", async (t) => {
  const crash = until(
    () => get('backupruns'),
    ({ items }) => items.length > 0,
  ).then(() => troupe.crash());
  const [output] = await Promise.all([asEditor('backup now -n shop'), crash]);
  t.log(output, await run('backup list'));
  t.regex(output, /Ctrl-C.*2 backed up/s);
  t.regex(
    await asEditor('backup list -n shop'),
    /data-db-0 +BackedUp +\S+ +Pause +\d+ ms.*notes +BackedUp +\S+ +Command/s,
  );
  t.regex(await asEditor(`backup list ${CLAIM}`), /^TIME.*\n\S+Z +Pause/);
  for (const line of ['backup now', `backup dump ${CLAIM}`])
    await t.throwsAsync(asEditor(line), { message: /only an administrator/ });
  await t.throwsAsync(asEditor(`volume move ${CLAIM} --to m2`), {
    message: /must be allowed to update persistentvolumes/,
  });
});

check('an editor restores a volume, and the printed steps undo that', async (t) => {
  await shell('echo shipped > /data/order');
  await t.throwsAsync(asEditor(`volume restore ${CLAIM} --at 2001-01-01T00:00:00Z`), {
    message: /has no backup from 2001/,
  });
  const line = commandOf(['volume', 'restore', CLAIM, '--data', troupe.dataDirectory]).flat().map(shellWord).join(' ');
  const declined = spawnSync('script', ['-qec', line, '/dev/null'], { input: 'n\n', encoding: 'utf8' });
  t.regex(declined.stdout, /Replace the data of shop\/data-db-0 with its backup from .*nothing was changed/s);
  const output = await asEditor(`volume restore ${CLAIM}`);
  t.log(output);
  t.is(await shell('cat /data/order'), 'paid');
  await k('scale sts db --replicas=0');
  await k('delete pvc data-db-0');
  const { items }: { items: { volume: string }[] } = JSON.parse(
    await asEditor('volume list --deleted -n shop -o json'),
  );
  await asEditor(`volume undelete ${CLAIM} --volume ${items.find(({ volume }) => !output.includes(volume))!.volume}`);
  await k('scale sts db --replicas=1');
  t.is(await shell('cat /data/order'), 'shipped');
});

check("a dump has the command's output or the files, and a support bundle has no key", async (t) => {
  t.regex(await run('backup dump shop/notes'), /\.\ndumped\n$/);
  t.regex(await run(`backup dump ${CLAIM} --recovery-file ~/recovery`, ''), /\/order\0.*paid\n/s);
  await run('support-bundle ~/bundle.tar.gz');
  const key: string = JSON.parse(readFileSync(path.join(home, 'recovery'), 'utf8')).recoveryKey;
  const bundle = gunzipSync(readFileSync(path.join(home, 'bundle.tar.gz')));
  t.false(bundle.includes(key) || bundle.includes(btoa(key)));
});

check('a restore of a namespace that is refused changes nothing, and a copy runs beside the original', async (t) => {
  const recovery = JSON.parse(readFileSync(path.join(home, 'recovery'), 'utf8'));
  writeFileSync(path.join(home, 'wrong'), JSON.stringify({ ...recovery, recoveryKey: 'wrong' }));
  for (const [flags, message] of [
    ['--yes', /namespace shop is not empty/],
    ['--as copy --recovery-file ~/wrong', /wrong password/],
    ['--as copy --target ~/unmounted', /has no backups/],
    ['--as copy', /notes starts empty.*pass --yes/s],
  ] as const)
    await t.throwsAsync(run(`restore --namespace shop ${flags}`), { message });
  t.notRegex(await k('get namespaces'), /copy/);
  t.log(await run('restore --recovery-file ~/recovery --namespace shop --as default --yes'));
  t.is(await shell('cat /data/order', 'default'), 'paid');
  t.is((await get('pvc static', 'default')).spec.volumeName, undefined);
  t.deepEqual((await get('ingress', 'default')).items, []);
});

check('a deleted namespace comes back from an earlier backup, and a repeated restore keeps newer data', async (t) => {
  await k('delete namespace shop');
  await k('create service nodeport rival --tcp=80 --node-port=30080', 'default');
  await k('create namespace other');
  await run('backup now -n other');
  const admission = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'refuse' } };
  const resourceRules = [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE'], resources: ['ingresses'] }];
  await troupe.kubectl.apply(
    {
      ...admission,
      kind: 'ValidatingAdmissionPolicy',
      spec: { matchConstraints: { resourceRules }, validations: [{ expression: 'false' }] },
    },
    {
      ...admission,
      kind: 'ValidatingAdmissionPolicyBinding',
      spec: { policyName: 'refuse', validationActions: ['Deny'] },
    },
  );
  const restore = () => run('restore --recovery-file ~/recovery --namespace shop --yes');
  await t.throwsAsync(restore(), { message: /gets other node ports.* 1 of \d+ objects were refused/s });
  t.is(await shell('cat /data/order; echo newer > /data/order'), 'paid');
  await k('delete validatingadmissionpolicybinding refuse');
  t.log(await restore());
  t.is(await shell('cat /data/order'), 'newer');
  t.is((await get('secret password')).metadata.ownerReferences[0].uid, (await get('sts db')).metadata.uid);
  t.is((await k('get jobs,ingresses -o name')).trim(), 'ingress.networking.k8s.io/web');
  await k('wait pvc/static --for=jsonpath={.status.phase}=Bound --timeout=180s');
  await t.notThrowsAsync(run('stack deploy shop -c ~/compose.yaml'));
  await t.throwsAsync(restore(), { message: /is not empty/ });
});

check('verification needs no cluster, fails at a flipped byte, and leaves no scratch files', async (t) => {
  await run('backup now -n other');
  await troupe.stop();
  mkdirSync(path.join(home, 'scratch'));
  const verify = (target: string) =>
    run(`backup verify --recovery-file ~/recovery --scratch ~/scratch --target ~/${target}`, '');
  t.regex(await verify('target'), /ok +shop\/data-db-0.*is intact/s);
  for (const [name, repository] of Object.entries({ objects: 'cluster', volume: `volumes/${CLAIM}/*` })) {
    cpSync(path.join(home, 'target'), path.join(home, name), { recursive: true });
    const file = globSync(path.join(home, name, repository, 'data/*/*'))[0]!;
    writeFileSync(
      file,
      readFileSync(file).map((byte, i) => (i === 20 ? byte ^ 1 : byte)),
    );
    t.log((await t.throwsAsync(verify(name), { message: /damaged|failed verification/ })).message);
  }
  t.deepEqual(readdirSync(path.join(home, 'scratch')), []);
});
