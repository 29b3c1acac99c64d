/** Rollouts, operated with kubectl: set image, status, history, undo, pause, resume, restart, wait. */
import { until } from '../../harness/deadlines.js';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ nodes: 2 });

async function rolledOut(k: KubectlSession, deployment: object): Promise<void> {
  await k.apply(deployment);
  await k.ok('rollout status deploy/web --timeout=30s');
}

async function images(k: KubectlSession): Promise<string[]> {
  const { items } = await k.get('pods -l app=web');
  const running = items.filter((pod: { metadata: { deletionTimestamp?: string } }) => !pod.metadata.deletionTimestamp);
  return running.map((pod: { spec: { containers: { image: string }[] } }) => pod.spec.containers[0]!.image).sort();
}

check('rollout status follows a rollout to completion, after which all pods are new', async (t, { k }) => {
  await k.apply(aDeployment('web', { replicas: 4, spec: { minReadySeconds: 1 } }));
  t.regex(await k.ok('rollout status deploy/web --timeout=30s'), /deployment "web" successfully rolled out\n$/);
  // The rollout is paused until kubectl follows it. Otherwise it could be over before kubectl has started.
  await k.ok('rollout pause deploy/web');
  t.is(await k.ok('set image deploy/web main=example.test/app:2'), 'deployment.apps/web image updated\n');
  const status = k.start('rollout status deploy/web --timeout=30s');
  await status.prints(/^Waiting for deployment "web" rollout to finish/m);
  await k.ok('rollout resume deploy/web');
  const { code, stdout: second } = await status.ended;
  t.is(code, 0);
  t.regex(second, /\d out of 4 new replicas have been updated|old replicas are pending termination/);
  t.regex(second, /deployment "web" successfully rolled out\n$/);
  await until(
    () => images(k),
    (all) => all.length === 4,
  );
  t.deepEqual(await images(k), Array(4).fill('example.test/app:2'));
});

const watching = (type: string, columns: string) => [
  'get',
  type,
  '-w',
  '-o',
  `custom-columns=${columns}`,
  '--no-headers',
];

const rowsOf = (output: string) =>
  output
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/));

check('a rolling update respects maxSurge and maxUnavailable', async (t, { k }) => {
  await rolledOut(
    k,
    aDeployment('web', { replicas: 6, spec: { strategy: { rollingUpdate: { maxSurge: 2, maxUnavailable: 1 } } } }),
  );
  // Counts desired replicas, as Kubernetes does: terminating pods may still exist while new ones start.
  const wanted = k.start(watching('rs', 'N:.metadata.name,R:.spec.replicas'));
  const available = k.start(watching('deploy', 'A:.status.availableReplicas'));
  await wanted.prints(/^web-\w+ +6$/m);
  await available.prints(/^6$/m);
  await k.ok('set image deploy/web main=example.test/app:2');
  await k.ok('rollout status deploy/web --timeout=30s');
  const replicas = new Map<string, number>();
  const totals = rowsOf((await wanted.stop()).stdout).map(([name = '', count]) => {
    replicas.set(name, Number(count));
    return [...replicas.values()].reduce((sum, one) => sum + one);
  });
  t.is(replicas.size, 2);
  t.true(Math.max(...totals) <= 8, `at most 8 at once: ${totals.join()}`);
  const counts = rowsOf((await available.stop()).stdout).map(([count]) => Number(count));
  t.true(Math.min(...counts) >= 5, `at least 5 available: ${counts.join()}`);
});

check('rollout history lists revisions with their causes, and shows one of them', async (t, { k }) => {
  await rolledOut(k, aDeployment('web'));
  await k.ok(['annotate', 'deploy/web', 'kubernetes.io/change-cause=the second image']);
  await k.ok('set image deploy/web main=example.test/app:2');
  await k.ok(['annotate', 'deploy/web', '--overwrite', 'kubernetes.io/change-cause=the second image']);
  await k.ok('rollout status deploy/web --timeout=30s');
  await until(
    () => k.ok('rollout history deploy/web'),
    (said) => /^2 +the second image$/m.test(said),
  );
  t.regex(
    await k.ok('rollout history deploy/web'),
    /^deployment.apps\/web \nREVISION +CHANGE-CAUSE\n1 +.*\n2 +the second image\n/,
  );
  t.regex(
    await k.ok('rollout history deploy/web --revision=1'),
    /revision #1\n(.*\n)*? +Image:\s+example.test\/app:1\n/,
  );
});

check('rollout undo returns to the previous or a given revision, under a new revision number', async (t, { k }) => {
  await rolledOut(k, aDeployment('web'));
  for (const image of ['example.test/app:2', 'example.test/app:3']) {
    await k.ok(`set image deploy/web main=${image}`);
    await k.ok('rollout status deploy/web --timeout=30s');
  }
  t.is(await k.ok('rollout undo deploy/web'), 'deployment.apps/web rolled back\n');
  await k.ok('rollout status deploy/web --timeout=30s');
  await until(
    () => images(k),
    (all) => all.join() === 'example.test/app:2,example.test/app:2',
  );
  t.is(await k.ok('rollout undo deploy/web --to-revision=1'), 'deployment.apps/web rolled back\n');
  await k.ok('rollout status deploy/web --timeout=30s');
  await until(
    () => images(k),
    (all) => all.join() === 'example.test/app:1,example.test/app:1',
  );
  const revisions = (await k.ok('rollout history deploy/web')).match(/^\d+/gm);
  t.deepEqual(revisions, ['3', '4', '5']);
  t.is((await k.get('deploy web')).metadata.annotations['deployment.kubernetes.io/revision'], '5');
  t.is((await k.get('rs')).items.length, 3);
  t.regex(await k.fails('rollout undo deploy/web --to-revision=77'), /unable to find specified revision 77 in history/);
});

check('a paused deployment starts nothing new until it is resumed', async (t, { k }) => {
  await rolledOut(k, aDeployment('web'));
  t.is(await k.ok('rollout pause deploy/web'), 'deployment.apps/web paused\n');
  await k.ok('set image deploy/web main=example.test/app:2');
  await k.ok('set env deploy/web COLOR=blue');
  const paused = await until(
    () => k.get('deploy web'),
    ({ status, metadata }) => status.observedGeneration === metadata.generation,
  );
  const progressing = paused.status.conditions.find(({ type }: { type: string }) => type === 'Progressing');
  t.deepEqual([progressing.status, progressing.reason], ['Unknown', 'DeploymentPaused']);
  t.is((await k.get('rs')).items.length, 1);
  t.deepEqual(await images(k), Array(2).fill('example.test/app:1'));
  t.is(await k.ok('rollout resume deploy/web'), 'deployment.apps/web resumed\n');
  await k.ok('rollout status deploy/web --timeout=30s');
  await until(
    () => images(k),
    (all) => all.join() === 'example.test/app:2,example.test/app:2',
  );
  t.is((await k.get('rs')).items.length, 2);
});

check('rollout restart replaces every pod and keeps the template otherwise', async (t, { k }) => {
  await rolledOut(k, aDeployment('web'));
  const names = async () => (await k.ok('get pods -l app=web -o name')).trim().split('\n');
  const before = await names();
  t.is(await k.ok('rollout restart deploy/web'), 'deployment.apps/web restarted\n');
  await k.ok('rollout status deploy/web --timeout=30s');
  const after = await until(names, (all) => all.length === 2);
  t.deepEqual(
    after.filter((name) => before.includes(name)),
    [],
  );
  const { annotations } = (await k.get('deploy web')).spec.template.metadata;
  t.regex(annotations['kubectl.kubernetes.io/restartedAt'], /^\d{4}-/);
});

check('Recreate terminates all old pods before it starts a new one', async (t, { k }) => {
  await rolledOut(k, aDeployment('web', { replicas: 3, spec: { strategy: { type: 'Recreate' } } }));
  const watch = k.start([
    'get',
    'pods',
    '-w',
    '--output-watch-events',
    '-o',
    'custom-columns=T:.type,N:.object.metadata.name,I:.object.spec.containers[0].image,P:.object.status.phase',
    '--no-headers',
  ]);
  await watch.prints(/app:1/);
  await k.ok('set image deploy/web main=example.test/app:2');
  await k.ok('rollout status deploy/web --timeout=30s');
  await watch.prints(/^ADDED.*app:2/m);
  await watch.prints(/(^DELETED.*app:1[^]*?){3}/m);
  const lines = (await watch.stop()).stdout.trim().split('\n');
  const firstAdded = lines.findIndex((line) => /^ADDED.*app:2/.test(line));
  // A pod whose containers have exited may still be awaiting deletion at that point.
  const ended = lines
    .slice(0, firstAdded)
    .filter((line) => /^DELETED.*app:1|app:1 +(Succeeded|Failed)/.test(line))
    .map((line) => line.split(/ +/)[1]);
  t.is(new Set(ended).size, 3, lines.join('\n'));
  t.is(lines.filter((line) => /^DELETED.*app:1/.test(line)).length, 3, lines.join('\n'));
});

check('a stalled rollout fails with ProgressDeadlineExceeded', async (t, { k }) => {
  await k.apply(aDeployment('web', { pod: { nodeSelector: { color: 'none' } }, spec: { progressDeadlineSeconds: 1 } }));
  const said = await k.fails('rollout status deploy/web --timeout=30s');
  t.is(said, 'error: deployment "web" exceeded its progress deadline\n');
  t.regex(await k.ok('describe deploy web'), /Progressing +False +ProgressDeadlineExceeded/);
  const [pod] = (await k.get('pods')).items;
  const [condition] = pod.status.conditions;
  t.deepEqual([condition.type, condition.status, condition.reason], ['PodScheduled', 'False', 'Unschedulable']);
  t.regex(condition.message, /^0\/2 nodes are available: 2 node\(s\) didn't match Pod's node affinity\/selector\./);
  t.regex(
    await k.ok('describe pods --show-events'),
    /Warning +FailedScheduling +\S+ +default-scheduler +0\/2 nodes are available/,
  );
});

check('wait works for a condition, a field, a deletion and a creation, and fails on timeout', async (t, { k }) => {
  await k.apply(aDeployment('web'));
  t.is(await k.ok('wait --for=condition=Available deploy/web --timeout=30s'), 'deployment.apps/web condition met\n');
  t.is(
    await k.ok('wait --for=jsonpath={.status.readyReplicas}=2 deploy/web --timeout=30s'),
    'deployment.apps/web condition met\n',
  );
  const gone = k.start('wait --for=delete deploy/web --timeout=30s -v=6');
  await gone.prints(/watch=true/);
  await k.ok('delete deploy web');
  t.is((await gone.ended).stdout, 'deployment.apps/web condition met\n');
  const created = k.start('wait --for=create cm/late --timeout=30s -v=6');
  await created.prints(/late(" status="| )404 Not Found/);
  await k.ok('create cm late');
  t.is((await created.ended).stdout, 'configmap/late condition met\n');
  t.regex(
    await k.fails('wait --for=condition=Ready cm/late --timeout=1s'),
    /timed out waiting for the condition on configmaps\/late/,
  );
});

check('set resources, env and serviceaccount change the template and roll it out', async (t, { k }) => {
  await rolledOut(k, aDeployment('web', { replicas: 1 }));
  await k.ok('set resources deploy web --limits=cpu=200m,memory=64Mi --requests=cpu=100m');
  await k.ok('set env deploy web A=1');
  await k.ok('set serviceaccount deploy web default');
  await k.ok('rollout status deploy/web --timeout=30s');
  const { containers, serviceAccountName } = (await k.get('deploy web')).spec.template.spec;
  t.deepEqual(containers[0].resources, { limits: { cpu: '200m', memory: '64Mi' }, requests: { cpu: '100m' } });
  t.deepEqual(containers[0].env, [{ name: 'A', value: '1' }]);
  t.is(serviceAccountName, 'default');
});
