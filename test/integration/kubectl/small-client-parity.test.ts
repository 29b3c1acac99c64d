/** `troupe k` and the real kubectl run the same lines in two namespaces, and must leave the same objects. */
import { spawn } from 'node:child_process';
import { createClientCommand } from '../../../cli/commands/k/main.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { aConfigMap, aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { RunningCommand } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runSmallClient, smallClient } from '../../harness/cluster/small-client.js';

const test = await onCluster();

const labelled = (name: string) => ({ ...aConfigMap(name), metadata: { name, labels: { app: name } } });
const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'busybox' }] } };
const cronJob = {
  apiVersion: 'batch/v1',
  kind: 'CronJob',
  metadata: { name: 'tick' },
  spec: { schedule: '@daily', suspend: true, jobTemplate: { spec: { template } } },
};

const steps: readonly [line: string, code: number, ...input: object[]][] = [
  ['apply -f -', 0, aDeployment('web', { image: 'web:1' }), aConfigMap('one', { a: '1', b: '2' })],
  ['rollout status deploy/web', 0],
  ['rollout undo deploy/web', 1],
  ['apply -f -', 0, aDeployment('web', { image: 'web:2' }), aConfigMap('one', { a: '3' })],
  ['apply --dry-run=server -f -', 0, aConfigMap('dry')],
  ['rollout status deploy/web', 0],
  ['rollout history deploy/web', 0],
  ['rollout undo deploy/web --to-revision=2', 0],
  ['rollout undo deploy/web --to-revision=9', 1],
  ['rollout resume deploy/web', 1],
  ['rollout pause deploy missing web', 1],
  ['rollout undo deploy/web', 1],
  ['rollout restart deploy/web', 1],
  ['rollout resume deploy/web', 0],
  ['rollout undo deploy/web', 0],
  ['rollout restart deploy/web', 0],
  ['scale deploy/web --replicas=1', 0],
  ['create -f -', 1, aConfigMap('one'), labelled('a'), labelled('b'), cronJob, aPod('p')],
  ['create job now --from=cronjob/tick', 0],
  ['create job try --image=busybox -- date -u', 0],
  ['wait pod/p --for=condition=Ready --timeout=60s', 0],
  ['get cm -l app -o name', 0],
  ['get cm missing', 1],
  ['describe cm one', 0],
  ['logs p --tail=0', 0],
  ['exec p -c missing -- true', 1],
  ['delete cm b -l app=a', 1],
  ['delete cm one -f -', 1, labelled('b')],
  ['delete -l app=a -f -', 0, labelled('a'), labelled('b')],
  ['delete cm missing --ignore-not-found', 0],
  ['delete deploy web --cascade=foreground', 0],
];

/** Without what differs between any two runs. */
async function stateOf(kubeconfig: string, namespace: string): Promise<unknown> {
  const paths = ['/api/v1/*/configmaps', '/apis/apps/v1/*/deployments', '/apis/batch/v1/*/jobs'];
  const lists = await Promise.all(
    paths.map((where) => rawApi(kubeconfig)('GET', where.replace('*', `namespaces/${namespace}`))),
  );
  const objects = lists
    .flatMap(({ body }) => body.items as KubeObject[])
    .filter(({ metadata }) => metadata.name !== 'kube-root-ca.crt')
    .map(({ metadata: { name, labels }, spec, data }) => ({ name, labels, spec, data }));
  return JSON.parse(JSON.stringify(objects, (key, value) => (/uid$|restartedAt$/.test(key) ? '' : value)));
}

test('each verb has the same effect and exit code as in kubectl', async (t, {
  k,
  namespace,
  troupe: { kubeconfig },
}) => {
  const verbs = createClientCommand(() => {}).commands.map((command) => command.name());
  t.deepEqual([...new Set(steps.map(([line]) => line.split(' ')[0]!))].sort(), verbs.sort());
  for (const [line, code, ...objects] of steps) {
    const input = objects.map((object) => JSON.stringify(object)).join('\n');
    const [theirs, ours] = await Promise.all([k.run(line, { input }), runSmallClient(kubeconfig, line, input)]);
    t.deepEqual([theirs.code, ours.code], [code, code], `${line}: ${theirs.stderr}${ours.stderr}`);
    // kubectl's advice names kubectl, and newer versions warn before it.
    if (line.startsWith('rollout') && code === 1)
      t.true(theirs.stderr.includes(ours.stderr.split(" with '")[0]!), `${line}: ${theirs.stderr}${ours.stderr}`);
    // The others print progress, or text that depends on kubectl's version.
    if (!/^(rollout status|describe|delete)/.test(line))
      t.deepEqual(ours.stdout.split(/\s+/), theirs.stdout.split(/\s+/), line);
    t.deepEqual(await stateOf(kubeconfig, 'default'), await stateOf(kubeconfig, namespace), line);
  }
});

test('--grace-period=0 without --force waits for the node, as in kubectl', async (t, { k, namespace, troupe }) => {
  await k.apply(...['a', 'b'].map((name) => aPod(name, { pod: { nodeName: 'absent' } })));
  await k.ok('delete pod a --grace-period=0 --wait=false');
  await runSmallClient(troupe.kubeconfig, `delete pod b -n ${namespace} --grace-period=0 --no-wait`);
  t.is(await k.ok('get pods -o jsonpath={..deletionGracePeriodSeconds}'), '1 1');
});

test("the server's warnings are printed as by kubectl", async (t, { k, namespace, troupe }) => {
  await k.ok(`label namespace ${namespace} pod-security.kubernetes.io/warn=restricted`);
  const input = JSON.stringify(aDeployment('web'));
  const { stderr } = await k.run('apply --dry-run=server -f -', { input });
  t.regex(stderr, /^Warning: would violate PodSecurity/);
  t.is((await runSmallClient(troupe.kubeconfig, `apply -n ${namespace} -f -`, input)).stderr, stderr);
});

test('a watch prints the existing objects in every format, unless it is told not to', async (t, context) => {
  const { k, namespace, troupe } = context;
  await k.apply(labelled('a'), labelled('b'));
  const watch = async (line: string, first: RegExp): Promise<RunningCommand> => {
    const args = [
      smallClient,
      'k',
      'get',
      'cm',
      ...line.split(' '),
      '-n',
      namespace,
      '--kubeconfig',
      troupe.kubeconfig,
    ];
    const command = new RunningCommand(spawn(process.execPath, args));
    t.teardown(() => void command.child.kill());
    await command.prints(first);
    return command;
  };
  const [json, yaml, single, awaited, changes] = await Promise.all([
    watch('-l app -w -o json', /"name": "b"/),
    watch('-l app -w -o yaml', /name: b/),
    watch('a -w -o name', /configmap\/a/),
    watch('c -w -o name', /configmap\/c: not found/),
    watch('-l app --watch-only', /NAME/),
  ]);
  await k.apply(labelled('c'));
  await Promise.all([json.prints(/"name": "c"/), yaml.prints(/name: c/), changes.prints(/^c /m)]);
  await awaited.prints(/^configmap\/c$/m);
  t.is(json.stdout.match(/(?<="app": ")\w/g)?.join(), 'a,b,c');
  t.is(yaml.stdout.match(/^---|(?<= app: )\w/gm)?.join(), 'a,---,b,---,c');
  t.is(single.stdout, 'configmap/a\n');
  t.is(changes.stdout.match(/^\S+/gm)?.join(), 'NAME,c');
});

test('watches and waits continue after a restart of the server', async (t, { k, namespace, troupe }) => {
  await k.apply(aDeployment('web', { pod: { nodeSelector: { open: 'yes' } } }), labelled('a'), labelled('b'));
  await k.apply(aDeployment('ready'), {
    ...aConfigMap('held'),
    metadata: { name: 'held', finalizers: ['example.test/hold'] },
  });
  const start = async (line: string, first: RegExp): Promise<RunningCommand> => {
    const args = [smallClient, 'k', ...line.split(' '), '-n', namespace, '--kubeconfig', troupe.kubeconfig];
    const command = new RunningCommand(spawn(process.execPath, args));
    t.teardown(() => void command.child.kill());
    await command.prints(first);
    return command;
  };
  const watch = await start('get cm -l app -w', /^b /m);
  const waits = [
    await start('rollout status deploy/web', /Waiting/),
    await start('wait deploy ready web --for=condition=Available --timeout=5m', /ready condition met/),
    await start('delete cm held', /deleted/),
  ];
  await troupe.restartGateway();
  await k.ok('label nodes --all open=yes');
  await k.ok('patch cm held --type=merge -p {"metadata":{"finalizers":null}}');
  await k.ok('delete cm a');
  await k.apply(labelled('c'));
  for (const { ended } of waits) t.like(await ended, { code: 0, stderr: '' });
  await watch.prints(/^c /m);
  t.deepEqual([...watch.stdout.match(/^\S+/gm)!], ['NAME', 'a', 'b', 'a', 'c']);
});
