/** Stacks with bind mounts and a built image are backed up, destroyed and restored. The tests build on each other. */
import test from 'ava';
import { recordNameOf } from '../../../../schemas/backups/host-paths.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { skipIf } from '../../../harness/skip-if.js';
import { whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';
import { ProjectMachine } from './project-machine.js';

const check = skipIf(whyNoBackupCheck, test.serial);
const RESTORE = 'troupe restore --recovery-file recovery --data $DATA --yes';
const INCLUDE = 'backup.troupe.dev/include';
let machine: ProjectMachine;

const service = (volumes: string[], more: object = {}) => ({
  image: TEST_IMAGE,
  command: ['sleep', '9999'],
  stop_grace_period: '0s',
  volumes,
  ...more,
});
const inService = (name: string, script: string, namespace = 'blog') =>
  machine.eventually(`kubectl exec -n ${namespace} deploy/${name} -- sh -ec '${script}'`);
const recordOf = (path: string) => recordNameOf(`${machine.home}/${path}`);

async function lastSnapshot(name: string, namespace = 'blog'): Promise<Record<string, unknown>> {
  return JSON.parse(await machine.ok(`kubectl get volumebackup -n ${namespace} ${name} -o json`)).status.snapshots.at(
    -1,
  );
}

test.before(async () => {
  if (whyNoBackupCheck) return;
  machine = new ProjectMachine();
  const { home } = machine;
  await machine.ok(
    'mkdir -p blog/conf whole uploads secret; echo 1 > blog/counter; : > blog/conf/a; echo key > secret/key',
  );
  await machine.start('whole/.troupe');
  await machine.write('blog/compose.yaml', {
    services: {
      db: service(['./state:/data', './counter:/counter', 'log:/log']),
      media: service([`${home}/uploads:/uploads`]),
      proxy: service(['./conf:/conf:ro']),
      web: { build: '.', stop_grace_period: '0s' },
    },
    volumes: { log: { name: 'log' } },
  });
  await machine.ok(`printf 'FROM ${TEST_IMAGE}\\nCMD ["sleep", "9999"]\\n' > blog/Dockerfile`);
  const dumping = { labels: { 'backup.troupe.dev/command': 'echo dumped' } };
  await machine.write('whole/compose.yaml', {
    services: { app: service(['.:/app']), notes: service(['notes:/notes'], dumping) },
    volumes: { notes: { name: 'notes', labels: { 'backup.troupe.dev/method': 'Command' } } },
  });
  await machine.ok('for name in blog whole; do troupe stack deploy -c $name/compose.yaml $name; done');
  await inService('db', 'echo paid > /data/orders; chown -R 70:71 /data; echo 2 > /counter');
  await inService('media', 'echo photo > /uploads/photo');
  await inService('notes', 'echo later > /notes/text', 'whole');
});

test.after.always(() => machine?.remove());

check('a backup has the bind mounts of a project, and every command names the gaps', async (t) => {
  t.notRegex((await machine.run('troupe problems')).output, /DataNotBackedUp/);
  await machine.ok('troupe backup enable $PWD/whole/target --recovery-file recovery --data $DATA --keep 1');
  await machine.eventually('kubectl get backupruns -A | grep -E "Complete|Failed"');
  t.regex(await machine.ok('kubectl get backupruns -A'), /5 backed up, 0 skipped, 2 not covered/);
  const { time, pauseMs } = await lastSnapshot('log');
  t.like(await lastSnapshot(recordOf('blog/state')), { time, pauseMs });
  for (const command of ['backup list', 'problems', 'doctor --data $DATA', 'backup verify']) {
    const { output } = await machine.run(`troupe ${command}`);
    t.regex(output, /the host path \S+\/uploads/);
    t.regex(output, /the image blog-web/);
  }
  const files = await machine.ok(`troupe backup dump whole/${recordOf('whole')} 2>/dev/null | tar -t`);
  t.regex(files, /compose\.yaml/);
  t.notRegex(files, /\.troupe|target/);
});

check("a stopped stack is backed up, and an idle claim's files do not displace its dump", async (t) => {
  await machine.ok('troupe stack stop whole; echo draft > whole/draft; troupe backup now; troupe backup now');
  t.like(await lastSnapshot('notes', 'whole'), { method: 'Pause', replacesDump: true });
  t.is(await machine.ok('troupe backup dump whole/notes 2>/dev/null'), 'dumped');
  t.regex(await machine.ok(`troupe backup dump whole/${recordOf('whole')} 2>/dev/null | tar -t`), /draft/);
});

check('a team reads no host path that admission keeps from its pods, nor a snapshot of one', async (t) => {
  const spec = {
    nodeName: 'first',
    containers: [{ name: 'a', image: TEST_IMAGE, volumeMounts: [{ name: 'a', mountPath: '/a' }] }],
    volumes: [{ name: 'a', hostPath: { path: `${machine.home}/secret` } }],
  };
  const labels = { app: 'a' };
  await machine.write('team.json', {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'a', namespace: 'team', annotations: { [INCLUDE]: '/a' } },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  await machine.ok(`kubectl create namespace team; kubectl label namespace team pod-security.kubernetes.io/enforce=baseline
    kubectl create rolebinding ann -n team --clusterrole=edit --user=ann; kubectl --as ann apply -f team.json`);
  t.regex(await machine.ok('troupe backup now -n team'), /no pod may mount it on node first: .*PodSecurity/);
  t.is((await machine.run('test -e whole/target/volumes/team')).code, 1);
  await machine.ok('kubectl delete namespace team');
  const { code, output } = await machine.run(`troupe volume restore blog/${recordOf('blog/state')} --as stolen --yes`);
  t.is(code, 1);
  t.regex(output, /backup of a host path/);
});

check('a host path that has become a symbolic link fails alone', async (t) => {
  await machine.ok('mv blog/state blog/real; ln -s ../secret blog/state');
  t.regex((await machine.run('troupe backup now -n blog')).output, /blog\/state is a symbolic link/);
  t.regex(await machine.ok('troupe backup list -n blog'), /blog\/log +BackedUp[^]*blog\/counter +BackedUp/);
  await machine.ok('rm blog/state; mv blog/real blog/state; troupe backup now');
});

check('a bind mount that always was a symbolic link is a gap, and fails no run', async (t) => {
  await machine.ok('mkdir linked');
  await machine.write('linked/compose.yaml', { services: { db: service(['./state:/data']) } });
  await machine.ok('ln -s ../secret linked/state; troupe stack deploy -c linked/compose.yaml linked');
  t.regex(await machine.ok('troupe backup now -n linked'), /Not covered: .* is a symbolic link[^]*1 not covered/);
  await machine.ok('kubectl delete namespace linked');
});

check('a restore into the running cluster replaces files only with --overwrite, and keeps them', async (t) => {
  const restore = 'troupe restore -n blog --host-path blog/state --yes';
  await inService('db', 'echo wrong > /data/orders');
  t.regex((await machine.run(`${restore} --overwrite`)).output, /pod blog\/db-\S+ writes to it/);
  await machine.ok('troupe stack stop blog');
  t.regex((await machine.run(restore)).output, /nothing was changed.*--overwrite/);
  t.is(await machine.ok('cat blog/state/orders'), 'wrong');
  await machine.ok(`${restore} --overwrite; troupe stack start blog`);
  t.is(await inService('db', 'cat /data/orders'), 'paid');
  t.is(await machine.ok('cat blog/state.replaced-*/state/orders'), 'wrong');
});

check('a deleted namespace comes back with its bind mounts, and its copy without them', async (t) => {
  await machine.ok('kubectl delete namespace blog; rm -r blog/state; mv uploads saved');
  await machine.ok('troupe restore -n blog --as copy --yes');
  t.notRegex(await machine.ok('test ! -e blog/state; kubectl get volumebackups -n copy'), /host-path/);
  await machine.ok('kubectl delete namespace copy; troupe restore -n blog --yes');
  t.is(await inService('db', 'cat /data/orders'), 'paid');
  await machine.eventually('kubectl get events -n blog | grep "uploads is missing"');
  await machine.ok('test ! -e uploads; mv saved uploads; troupe restore -n blog --host-path uploads --as-is');
  t.is(await inService('media', 'cat /uploads/photo'), 'photo');
  await machine.ok('kubectl delete events -n blog --all');
});

check('on a machine with another name, the data is back, and what is missing keeps only its pods down', async (t) => {
  await machine.ok('troupe backup now');
  await machine.replace('spare', 'new');
  await machine.ok(`mkdir checkout; mv blog/compose.yaml blog/Dockerfile blog/conf checkout; rm -r blog uploads
    docker images -q blog-web | sort -u | xargs docker rmi -f`);
  const plan = await machine.ok(`${RESTORE} --dry-run; test ! -e blog`);
  t.regex(plan, /blog\/state +\S+Z +\d+ min/);
  t.regex(plan, /uploads +none/);
  await machine.ok(`cp -a whole/target damaged; rm -r damaged/volumes/blog/${recordOf('blog/state')}`);
  t.regex(await machine.ok(`${RESTORE} --dry-run --target $PWD/damaged`), /state +none.*missing in the target/);
  const { code, output } = await machine.run(RESTORE);
  t.is(code, 1);
  t.notRegex(output, /Restored the cluster/);
  const [deploy] = /stack deploy blog --project-directory [^`]+/.exec(output)!;
  t.regex(output, /--host-path \S+\/uploads --as-is/);
  t.is(await inService('db', 'cat /data/orders /counter; stat -c %u:%g /data'), 'paid\n2\n70:71');
  await machine.eventually('kubectl get events -n blog | grep "uploads is missing"');
  await machine.ok(`test ! -e blog/conf; mv checkout/* blog; troupe ${deploy} --detach`);
  for (const name of ['web', 'proxy']) await inService(name, 'true');
  await machine.ok('cp -a blog elsewhere; rm -r elsewhere/state');
  const moved = await machine.ok('troupe stack deploy blog -c elsewhere/compose.yaml --dry-run');
  t.regex(moved, /service db starts on the new directory .* without the data of/);
  await machine.ok('test ! -e uploads; troupe restore -n blog --host-path uploads --as-is --data $DATA');
  t.is(await inService('media', 'ls /uploads'), '');
});

check('once each gap is closed or accepted, nothing is a problem, and the recovery says "Restored"', async (t) => {
  await machine.ok(`kubectl annotate deploy media -n blog ${INCLUDE}=/uploads
    kubectl annotate deploy web -n blog backup.troupe.dev/accept-gap=blog-web
    cd blog; troupe stack deploy blog; troupe backup resume --data $DATA`);
  await inService('media', 'echo again > /uploads/photo');
  t.regex(await machine.ok('troupe backup now'), /6 backed up, 1 skipped, 0 not covered/);
  t.notRegex((await machine.run('troupe problems')).output, /DataNotBackedUp/);
  await machine.replace('spare', 'third');
  await machine.ok('rm -r blog/state uploads');
  t.regex(await machine.ok(RESTORE), /\nRestored the cluster and its volumes.*$/);
  t.is(await inService('db', 'cat /data/orders'), 'paid');
  t.is(await inService('media', 'cat /uploads/photo'), 'again');
});
