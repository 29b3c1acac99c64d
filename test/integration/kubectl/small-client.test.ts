/** The built-in client (`npm run k`), for machines without kubectl, against a cluster with simulated nodes. */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'ava';
import { runSmallClient, smallClient } from '../../harness/cluster/small-client.js';
import { root } from '../../harness/source-rules.js';
import { removeTroupe, startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';

const hello = path.join(root, 'deploy', 'examples', 'hello.yaml');

let troupe: TroupeProcess;

const k = (line: string, stdin = '') => runSmallClient(troupe.kubeconfig, line, stdin);

test.before(async () => {
  troupe = await startTroupe(undefined, { nodes: 2 });
});

test.after.always(async () => {
  if (troupe) await removeTroupe(troupe);
});

test.serial('a Deployment is applied, rolled out, shown, scaled and described', async (t) => {
  t.is((await k(`apply -f ${hello}`)).stdout, 'deployment.apps/hello created\n');
  t.regex((await k('rollout status deployment/hello')).stdout, /deployment "hello" successfully rolled out\n$/);
  const [head, row] = (await k('get deploy')).stdout.split('\n');
  t.regex(head!, /^NAME +READY +UP-TO-DATE +AVAILABLE +AGE$/);
  t.regex(row!, /^hello +3\/3 +3 +3 +\d+s$/);
  t.is((await k('scale deployment hello --replicas=5')).stdout, 'deployment.apps/hello scaled\n');
  await k('rollout status deploy/hello');
  t.is((await k('get pods -l app=hello -o name')).stdout.trim().split('\n').length, 5);
  t.regex((await k('logs deploy/hello --since 10m')).stderr, /^Found 5 pods, using pod\/hello-\S+\n$/);
  t.regex(
    (await k('logs deploy/hello --since soon')).stderr,
    /error: --since must be a duration such as .* not "soon"\n$/,
  );
  const described = (await k('describe deployment hello')).stdout;
  t.regex(described, /\nReplicas: +5 desired \| 5 updated \| 5 total \| 5 available \| 0 unavailable\n/);
  t.regex((await k('describe rs -l app=hello')).stdout, /\nPods Status: +5 Running \/ 0 Waiting \//);
  t.regex(described, /Available +True +MinimumReplicasAvailable/);
  t.regex(described, /ScalingReplicaSet .*Scaled up replica set/);
});

for (const kind of ['Deployment', 'StatefulSet', 'DaemonSet'])
  test.serial(`a ${kind} restarts its rollout, and rolls back to a revision in its history`, async (t) => {
    const name = `old-${kind.toLowerCase()}`;
    const at = `${kind.toLowerCase()}/${name}`;
    const manifest = (image: string, cause: string) => `apiVersion: apps/v1
kind: ${kind}
metadata: {name: ${name}, annotations: {kubernetes.io/change-cause: ${cause}}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec: {containers: [{name: main, image: "example.test/${image}"}]}
`;
    const imageOf = async () =>
      JSON.parse((await k(`get ${at} -o json`)).stdout).spec.template.spec.containers[0].image as string;
    await k('apply -f -', manifest('app:1', 'first'));
    await k(`rollout status ${at}`);
    const noHistory =
      kind === 'Deployment' ? `no rollout history found for deployment "${name}"` : 'no last revision to roll back to';
    t.is((await k(`rollout undo ${at}`)).stderr, `error: ${noHistory}\n`);
    await k('apply -f -', manifest('app:2', 'second'));
    await k(`rollout status ${at}`);
    t.is((await k(`rollout undo ${at}`)).stdout, `${kind.toLowerCase()}.apps/${name} rolled back\n`);
    t.is(await imageOf(), 'example.test/app:1');
    await k(`rollout status ${at}`);
    t.regex((await k(`rollout history ${at}`)).stdout, /REVISION +CHANGE-CAUSE\n2 +second\n3 +first\n/);
    t.regex((await k(`rollout undo ${at} --to-revision=3`)).stdout, /skipped rollback \(.* matches revision 3\)\n$/);
    t.regex((await k(`rollout undo ${at} --to-revision=9`)).stderr, /unable to find specified revision 9 in history/);
    t.is((await k(`rollout restart ${at}`)).stdout, `${kind.toLowerCase()}.apps/${name} restarted\n`);
    t.regex((await k(`rollout status ${at}`)).stdout, /rolled out|roll out complete/);
    await k(`delete ${at}`);
  });

test.serial('rollout status ends at its timeout', async (t) => {
  const pod = '{nodeSelector: {disk: none}, containers: [{name: main, image: "example.test/app:1"}]}';
  const spec = `{selector: {matchLabels: {app: late}}, template: {metadata: {labels: {app: late}}, spec: ${pod}}}`;
  await k('apply -f -', `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: late}\nspec: ${spec}\n`);
  const late = await k('rollout status deployment/late --timeout=200ms');
  t.like(late, { stderr: 'error: timed out waiting for the condition\n', code: 1 });
  await k('delete deployment/late');
});

test.serial("wait works for a Job's completion and for its deletion", async (t) => {
  const container = '{name: main, image: "example.test/app:1"}';
  const spec = `{template: {spec: {restartPolicy: Never, containers: [${container}]}}}`;
  await k('apply -f -', `apiVersion: batch/v1\nkind: Job\nmetadata: {name: checks}\nspec: ${spec}\n`);
  const late = await k('wait job/checks --for=condition=Failed --timeout=0s');
  t.deepEqual(late, { stdout: '', stderr: 'error: timed out waiting for the condition on jobs/checks\n', code: 1 });
  const met = { stdout: 'job.batch/checks condition met\n', stderr: '', code: 0 };
  t.deepEqual(await k('wait job checks --for=condition=complete --timeout=20s'), met);
  const gone = k('wait job/checks --for=delete --timeout=20s');
  await k('delete job checks');
  t.is((await gone).code, 0);
  t.regex((await k('wait job/checks --for=condition=Complete')).stderr, /NotFound.*"checks" not found/);
  t.regex((await k('wait job/checks --for=ready')).stderr, /^error: --for must be delete or condition=/);
  t.regex((await k('wait nodes --all --for=condition=Ready')).stdout, /^node\/node-1 condition met\nnode\/node-2 /);
});

test.serial('a CronJob is described with the containers of its Jobs', async (t) => {
  const container = '{name: main, image: "example.test/app:1"}';
  const spec = `{schedule: "0 3 * * *", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [${container}]}}}}}`;
  await k('apply -f -', `apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: nightly}\nspec: ${spec}\n`);
  t.regex((await k('get cj')).stdout, /\nnightly +0 3 \* \* \* +<none> +False +0 +<none> +\d+s\n$/);
  const described = (await k('describe cj nightly')).stdout;
  t.regex(described, /\nContainers:\n {2}main:\n {4}Image: +example\.test\/app:1\n/);
  t.notRegex(described, /Termination Message Path/);
  t.is((await k('create job now --from=cronjob/nightly')).stdout, 'job.batch/now created\n');
  const { metadata } = JSON.parse((await k('get job now -o json')).stdout);
  t.deepEqual(metadata.annotations['cronjob.kubernetes.io/instantiate'], 'manual');
  t.like(metadata.ownerReferences, [{ kind: 'CronJob', name: 'nightly', controller: true }]);
  t.is((await k('wait job/now --for=condition=Complete --timeout=20s')).code, 0);
});

test.serial('create supports Jobs from an image, and manifests with generateName', async (t) => {
  t.is((await k('create job dated --image=example.test/app:1 -- date')).stdout, 'job.batch/dated created\n');
  const { spec } = JSON.parse((await k('get job dated -o json')).stdout);
  t.like(spec.template.spec, { restartPolicy: 'Never', containers: [{ name: 'dated', command: ['date'] }] });
  const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {generateName: run-}\n';
  t.regex((await k('create -f -', manifest)).stdout, /^configmap\/run-\w{5} created\n$/);
  for (const line of ['create job x', 'create job x --image=a --from=cronjob/b', 'create deployment x'])
    t.regex((await k(line)).stderr, /^error: /);
  t.regex((await k('create job now --from=cronjob/nightly')).stderr, /AlreadyExists/);
});

test.serial('apply updates changed fields, keeps unchanged ones, and removes omitted ones', async (t) => {
  const file = (data: string, labels = '') =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n  labels: {${labels}}\ndata: {${data}}\n`;
  t.is((await k('apply -f -', file('a: "1", b: "2"', 'x: z'))).stdout, 'configmap/settings created\n');
  t.is((await k('apply -f -', file('a: "1", b: "2"', 'x: z'))).stdout, 'configmap/settings unchanged\n');
  t.is((await k('apply -f -', file('a: "3"', 'x: z'))).stdout, 'configmap/settings configured\n');
  const { data, metadata } = JSON.parse((await k('get configmap settings -o json')).stdout) as {
    data: object;
    metadata: { labels: object };
  };
  t.deepEqual(data, { a: '3' });
  t.deepEqual(metadata.labels, { x: 'z' });
});

test.serial('a watch shows existing objects and then changes', async (t) => {
  const env = { ...process.env, KUBECONFIG: troupe.kubeconfig };
  const child = spawn(process.execPath, [smallClient, 'k', 'get', 'configmaps', '-w', '-l', 'watched=yes'], { env });
  const said = text(child.stdout);
  const seen = new Promise<void>((resolve) =>
    child.stdout.on('data', (bytes: Buffer) => String(bytes).includes('late') && resolve()),
  );
  const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: NAME\n  labels: {watched: "yes"}\n';
  await k('apply -f -', manifest.replace('NAME', 'late'));
  await seen;
  child.kill();
  t.regex(await said, /^NAME +DATA +AGE\nlate +0 +\d+s\n/);
});

test.serial('a kubeconfig in UTF-16, as PowerShell writes it, can be read', async (t) => {
  const file = path.join(troupe.dataDirectory, 'wide.kubeconfig');
  writeFileSync(file, `\ufeff${readFileSync(troupe.kubeconfig, 'utf8')}`, 'utf16le');
  t.is((await k(`get nodes -o name --kubeconfig ${file}`)).stdout, 'node/node-1\nnode/node-2\n');
});

test.serial('a deleted object is gone when delete returns', async (t) => {
  const { stdout } = await k(`delete -f ${hello}`);
  t.is(stdout, 'deployment.apps "hello" deleted\n');
  t.is((await k('get deployment hello')).stderr, 'Error from server (NotFound): deployments.apps "hello" not found\n');
});

test.serial('every error is one line, with a matching exit code', async (t) => {
  const refused = async (line: string, stdin?: string) => {
    const { code, stderr, stdout } = await k(line, stdin);
    t.not(code, 0, line);
    t.is(stdout, '', line);
    return stderr;
  };
  t.is(await refused('get nonsense'), `error: the server doesn't have a resource type "nonsense"\n`);
  t.is(await refused('logs no-pod'), 'Error from server (NotFound): pods "no-pod" not found\n');
  t.is(await refused('apply -f no-such-file.yaml'), 'error: the path "no-such-file.yaml" does not exist\n');
  t.regex(
    await refused('apply -f https://x.test/a.yaml'),
    /^error: .* curl -fsSL https:\/\/x\.test\/a\.yaml \| .*k .*-f -\n$/,
  );
  t.regex(await refused('apply -f -', 'kind: [\n'), /^error: error parsing stdin: .*\n$/);
  t.regex(
    await refused('apply -f -', 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndatum: {}\n'),
    /^Error from server.*: .*\.datum: field not declared in schema\n$/,
  );
  t.regex(await refused('get pods --kubeconfig /no/such/file'), /^error: kubeconfig \/no\/such\/file not found: .*\n$/);
  const gone = path.join(troupe.dataDirectory, 'gone.kubeconfig');
  writeFileSync(
    gone,
    'apiVersion: v1\nkind: Config\nclusters: [{name: a, cluster: {server: "https://127.0.0.1:1"}}]\ncontexts: [{name: a, context: {cluster: a, user: a}}]\nusers: [{name: a, user: {}}]\ncurrent-context: a\n',
  );
  t.is(
    await refused(`get pods --kubeconfig ${gone}`),
    'error: failed to connect to https://127.0.0.1:1: is Troupe running? (`npm start`)\n',
  );
});
