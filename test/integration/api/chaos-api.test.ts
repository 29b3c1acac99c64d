/** `troupe actors`, `troupe chaos` and their API on the default cluster, which has no NATS. */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import anyTest, { type TestFn } from 'ava';
import { parse } from 'yaml';
import type { RunReport } from '../../../chaos/report.js';
import { ClusterClient } from '../../../client/cluster-client.js';
import { jsonLines } from '../../../client/json-lines.js';
import type { ActorList, Differences, HostItem } from '../../../schemas/chaos/actors-api.js';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { type RawApi, rawApi } from '../../harness/cluster/raw-api.js';
import { root } from '../../harness/source-rules.js';
import {
  removeTroupe,
  startTroupe,
  troupeEntryPoint,
  type TroupeProcess,
} from '../../harness/cluster/troupe-process.js';

const test = anyTest as TestFn<{ troupe: TroupeProcess; api: RawApi }>;
const FAULTS = '/troupe/v1/faults';
const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
/** Long enough that a busy machine fails no check. A passing run does not wait for it. */
const PATIENT = `${Math.min(600, deadlineFor() / 1_000)}s`;

test.before(async (t) => {
  const flags = ['--audit-policy', path.join(root, 'deploy', 'examples', 'audit-policy.yaml')];
  t.context.troupe = await startTroupe(undefined, { flags });
  const api = (t.context.api = rawApi(t.context.troupe.kubeconfig));
  await api('POST', DEPLOYMENTS, JSON.stringify(aDeployment('hello', { replicas: 3 })));
  await waitFor(async () => (await api('GET', `${DEPLOYMENTS}/hello`)).body.status?.readyReplicas === 3);
});
test.after.always((t) => t.context.troupe && removeTroupe(t.context.troupe));

type Target = Pick<TroupeProcess, 'kubeconfig' | 'dataDirectory'>;

function start({ kubeconfig }: Target, ...args: string[]) {
  const child = spawn(process.execPath, [troupeEntryPoint, ...args, '--kubeconfig', kubeconfig]);
  const printed = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (chunk) => (printed[name] += chunk));
  const ended = new Promise<number | null>((resolve) => child.once('close', resolve));
  return { child, printed, ended: ended.then((code) => ({ code, ...printed })) };
}

function startExperiment(troupe: Target, text: string, ...args: string[]) {
  const file = path.join(troupe.dataDirectory, 'experiment.yaml');
  writeFileSync(file, `\ufeff${text.replaceAll('\n', '\r\n')}`);
  return start(troupe, 'chaos', 'run', '--plan', file, ...args);
}

const kill = (target: string, selector: string): string => JSON.stringify({ action: 'kill', target, selector });

test.serial('the commands list actors and kill one, and refuse faults that need --allow-chaos', async (t) => {
  const run = (...args: string[]) => start(t.context.troupe, ...args).ended;
  const { stdout } = await run('actors');
  t.regex(stdout, /^local +held /m);
  t.regex(stdout, /^pods +64\/64 +local:64 +\d+ +3 /m);
  t.false(stdout.includes('without owner'), stdout);
  t.is((await run('chaos', 'kill', 'actor', 'replicaset-*')).stdout, 'local: replicaset-controller restarted\n');
  t.regex((await run('actors', 'show', 'replicaset-controller')).stdout, /Running: +yes\n[^]*Restarts: +1\n/);
  t.regex((await run('chaos', 'kill', 'host', 'local')).stderr, /accepts only killed actors: .* --allow-chaos\n$/);
  t.regex((await run('chaos', 'kill', 'actor', '*', '--cluster', 'staging')).stderr, /--cluster requires --bus/);
});

test.serial("the commands take kubectl's flags and names, and status and calm work in any cluster", async (t) => {
  const { troupe, api } = t.context;
  const chaos = (line: string) => start(troupe, 'chaos', ...line.split(' ')).ended;
  await api('POST', DEPLOYMENTS, JSON.stringify(aDeployment('victim', { replicas: 2 })));
  await waitFor(async () => (await api('GET', `${DEPLOYMENTS}/victim`)).body.status?.readyReplicas === 2);
  t.regex((await chaos('freeze pods -l app=victim --for 1s')).stderr, /pod victim-.*the node is simulated/);
  t.regex((await chaos('kill pods -l app=victim -n kube-system')).stderr, /no running pod in kube-system/);
  t.regex((await chaos('kill deploy/victim')).stdout, /^(pod default\/victim-\S+ deleted\n){2}$/);
  await api('DELETE', `${DEPLOYMENTS}/victim`);
  t.regex((await chaos('power-off node/* --for 1s')).stderr, /^troupe: .*needs the supervisor.*\n$/);
  t.deepEqual(await chaos('status'), { code: 0, stdout: 'No active faults found.\n', stderr: '' });
  t.deepEqual(await chaos('calm'), { code: 0, stdout: 'No faults are active.\n', stderr: '' });
});

test.serial('a watch reports the kill and recovery of an actor, and sends only differences', async (t) => {
  const { troupe, api } = t.context;
  const client = await ClusterClient.connect({ kubeconfig: troupe.kubeconfig }, { retry: 'never' });
  t.teardown(() => client.close());
  const lines = jsonLines<Differences<HostItem>>(await client.open('GET', '/troupe/v1/hosts?watch=true'));
  const first = (await lines.next()).value as Differences<HostItem>;
  t.like(first.put[0], { item: 'host', name: 'local', lease: 'held', allowsChaos: false });
  t.is((await api('POST', FAULTS, kill('actor', 'auctioneer/main'))).status, 201);
  const events: string[] = [];
  for await (const { put } of lines) {
    t.true(put.length < first.put.length / 2);
    for (const one of put) if (one.item === 'transition' && one.subject === 'auctioneer/main') events.push(one.event);
    if (events.length >= 2) break;
  }
  t.deepEqual(events.slice(0, 2), ['killed', 'restarted']);
  const found = (await api('GET', '/troupe/v1/actors?search=deployments+HELLO')).body as ActorList;
  t.like(found, { actors: [{ address: 'deployments.apps/default/hello', kind: 'resource' }], hasMore: false });
  t.like((await api('GET', '/troupe/v1/actors?limit=1')).body, { actors: { length: 1 }, hasMore: true });
});

test.serial('each verb needs its own cluster-wide permission, and faults are audited', async (t) => {
  const { troupe, api } = t.context;
  const as = { headers: { 'impersonate-user': 'ann' } };
  const killAsAnn = (query = '') => api('POST', FAULTS + query, kill('actor', 'deployments.apps/default/hello'), as);
  const rbac = '/apis/rbac.authorization.k8s.io/v1';
  const metadata = { name: 'killer' };
  const rules = [{ apiGroups: ['troupe.dev'], resources: ['faults'], verbs: ['create'] }];
  const binding = JSON.stringify({
    metadata,
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'killer' },
    subjects: [{ kind: 'User', name: 'ann' }],
  });
  await api('POST', `${rbac}/clusterroles`, JSON.stringify({ metadata, rules }));
  t.is((await api('POST', `${rbac}/namespaces/default/rolebindings`, binding)).status, 201);
  t.regex(
    (await killAsAnn('?namespace=default')).body.message,
    /cannot create resource "faults" in API group "troupe.dev"/,
  );
  await api('POST', `${rbac}/clusterrolebindings`, binding);
  await waitFor(async () => (await killAsAnn()).status === 201);
  for (const request of ['GET hosts', 'GET actors', 'GET actors?address=x', 'GET faults', 'DELETE faults']) {
    const [method, resource] = request.split(' ');
    t.is((await api(method!, `/troupe/v1/${resource}`, undefined, as)).status, 403, request);
  }
  const audited = () =>
    readFileSync(path.join(troupe.dataDirectory, 'audit.log'), 'utf8')
      .split('\n')
      .find((line) => line.includes('"actor deployments.apps/default/hello"'));
  await waitFor(audited);
  t.like(JSON.parse(audited()!), {
    verb: 'create',
    impersonatedUser: { username: 'ann' },
    objectRef: { apiGroup: 'troupe.dev', resource: 'faults' },
    responseStatus: { code: 201 },
  });
});

test.serial('a fault in a pod needs `edit` in its namespace, and valid parameters', async (t) => {
  const { api } = t.context;
  const { name } = (await api('GET', '/api/v1/namespaces/default/pods')).body.items[0].metadata;
  const valid = { namespace: 'default', pod: name, id: 'a', action: 'freeze', forMs: '1000' };
  const send = (user: string, changes: Record<string, string> = {}, method = 'POST') =>
    api(method, `/troupe/v1/pod-faults?${new URLSearchParams({ ...valid, ...changes }).toString()}`, undefined, {
      headers: { 'impersonate-user': user },
    });
  for (const role of ['view', 'edit']) {
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role };
    const binding = { metadata: { name: `faults-${role}` }, roleRef, subjects: [{ kind: 'User', name: role }] };
    await api('POST', '/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings', JSON.stringify(binding));
  }
  await waitFor(async () => (await send('edit')).status !== 403);
  for (const method of ['POST', 'DELETE']) t.is((await send('view', {}, method)).status, 403);
  const cases: readonly [Record<string, string>, number, RegExp][] = [
    [{}, 409, /^node \S+: the node is simulated/],
    [{ namespace: 'kube-system' }, 403, /cannot create resource "podfaults"/],
    [{ namespace: '' }, 403, /cluster scope/],
    [{ uid: 'earlier' }, 404, /not found/],
    [{ id: 'a b' }, 400, /id must be/],
    [{ action: 'melt' }, 400, /action must be/],
    [{ forMs: '600001' }, 400, /forMs must be/],
    [{ action: 'drop-packets' }, 400, /rate must be/],
    [{ action: 'latency' }, 400, /delayMs must be/],
    [{ action: 'latency', delayMs: '200' }, 409, /the node is simulated/],
    [{ rate: '1' }, 400, /"rate" is not supported/],
    [{ dryRun: 'All' }, 400, /"dryRun" is not supported/],
  ];
  for (const [changes, code, message] of cases) {
    const { body } = await send('edit', changes);
    t.is(body.code, code, body.message);
    t.regex(body.message, message);
  }
});

test.serial('the end of a fault in a pod that is gone is passed to its node, if that exists', async (t) => {
  const { api } = t.context;
  const { name } = (await api('GET', '/api/v1/nodes')).body.items[0].metadata;
  const end = (more: string) => api('DELETE', `/troupe/v1/pod-faults?namespace=default&pod=gone&id=a&${more}`);
  t.regex((await end(`uid=u&node=${name}`)).body.message, /the node is simulated/);
  for (const more of ['uid=u', `node=${name}`, 'uid=u&node=*']) t.is((await end(more)).status, 404);
});

test.serial('a fault in a pod that cannot be applied fails the run, even if it is a random one', async (t) => {
  const plan = 'for: 1m\nload: { writesPerSecond: 0 }\nrates: [{ every: 100ms, do: isolate pods app=hello --for 5s }]';
  const { code, stdout } = await startExperiment(t.context.troupe, plan).ended;
  t.is(code, 1);
  t.regex(stdout, /the pods had their faults +broken .*the node is simulated/);
});

test.serial('invalid faults are refused with a Status, and kill nothing', async (t) => {
  const { api } = t.context;
  const cases: readonly [string, string, number, RegExp][] = [
    ['?dryRun=All', kill('actor', 'job-controller'), 400, /"dryRun" is not supported/],
    ['', kill('actor', 'job-controller').replace('}', ',"forMs":1}'), 400, /no field "forMs"/],
    ['', '{"action":', 400, /not valid JSON/],
    ['', kill('actor', 'x'.repeat(9_000)), 413, /too large/],
    ['', kill('actor', 'pods/default/typo'), 404, /there is no such object/],
    ['', kill('actor', 'bidder/pool-99'), 409, /it is not running/],
    ['', kill('actor', `${'*l'.repeat(400)}*!`), 404, /no running actor matches/],
    ['', kill('shard', 'pods#1'), 403, /--allow-chaos/],
    ['', '{"action":"drop","subject":">","forMs":1000}', 403, /--allow-chaos/],
  ];
  for (const [query, body, code, message] of cases) {
    const { body: status } = await api('POST', FAULTS + query, body);
    t.like(status, { kind: 'Status', code });
    t.regex(status.message, message);
  }
  t.is((await api('GET', '/troupe/v1/actors?address=job-controller')).body.restarts, 0);
});

test.serial('--keep-records decides how many records of experiments remain, and 0 leaves them alone', async (t) => {
  const { api, troupe } = t.context;
  const checks = `calm: ${PATIENT}\nsteadyState: [{ ready: deploy/hello, tolerate: ${PATIENT} }]\n`;
  const plan = `${checks}steps: [{ do: kill actor job-controller }]`;
  const recordsAfter = async (count: string): Promise<string[]> => {
    t.is((await startExperiment(troupe, plan, '--keep-records', count).ended).code, 0);
    const { body } = await api('GET', '/api/v1/configmaps?labelSelector=troupe.dev/experiment-record');
    return body.items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);
  };
  const first = await recordsAfter('1');
  t.is(first.length, 1);
  t.deepEqual(await recordsAfter('0'), first);
  const second = await recordsAfter('1');
  t.is(second.length, 1);
  t.notDeepEqual(second, first);
  t.regex((await startExperiment(troupe, plan, '--keep-records', '101').ended).stderr, /from 0 to 100/);
});

test.serial('an experiment passes if the application recovers, also after every actor was killed', async (t) => {
  const { actors } = (await t.context.api('GET', '/troupe/v1/actors')).body as ActorList;
  t.true(actors.length > 30);
  for (const { address } of actors)
    t.is((await t.context.api('POST', FAULTS, kill('actor', address))).status, 201, address);
  const { code, stdout, stderr } = await startExperiment(
    t.context.troupe,
    `for: 1s
calm: ${PATIENT}
steadyState:
  - { ready: deploy/hello, tolerate: ${PATIENT} }
  - { condition: deployment/hello, type: Available, tolerate: ${PATIENT} }
  - { noNewProblems: true, tolerate: ${PATIENT} }
steps: [{ do: kill actor replicaset-controller }, { do: kill pod app=hello }]
`,
    '-o',
    'json',
  ).ended;
  t.is(code, 0, stderr);
  const { faults, experiment } = JSON.parse(stdout) as RunReport;
  t.regex(faults[1]!.struck!, /^pod default\/hello-/);
  t.like(experiment, { result: 'passed', steadyState: { length: 3, 0: { before: 'held', after: 'held' } } });
});

test.serial('a user with edit can run an experiment on pods, and a run whose fault is denied fails', async (t) => {
  const { troupe, api } = t.context;
  const metadata = { name: 'developer' };
  const accounts = '/api/v1/namespaces/default/serviceaccounts';
  await api('POST', accounts, JSON.stringify({ metadata }));
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'edit' };
  const binding = JSON.stringify({
    metadata,
    roleRef,
    subjects: [{ kind: 'ServiceAccount', namespace: 'default', ...metadata }],
  });
  await api('POST', '/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings', binding);
  const { token } = (await api('POST', `${accounts}/developer/token`, '{"spec":{}}')).body.status;
  const config = parse(readFileSync(troupe.kubeconfig, 'utf8'));
  config.users[0].user = { token };
  const developer = {
    dataDirectory: troupe.dataDirectory,
    kubeconfig: path.join(troupe.dataDirectory, 'developer.kubeconfig'),
  };
  writeFileSync(developer.kubeconfig, JSON.stringify(config));
  const checks = `for: 0s\ncalm: ${PATIENT}\nsteadyState: [{ ready: deploy/hello, tolerate: ${PATIENT} }]\n`;
  const passed = await startExperiment(developer, `${checks}steps: [{ do: kill pod hello-* }]`).ended;
  t.is(passed.code, 0, passed.stderr);
  const denied = await startExperiment(developer, `${checks}steps: [{ do: kill pod kube-system/* }]`).ended;
  t.is(denied.code, 1, denied.stderr);
  t.regex(denied.stdout, /the faults were permitted +broken +Error from server \(Forbidden\)/);
});

test.serial('an experiment stops when its check fails, and never starts if the check fails before', async (t) => {
  const { troupe } = t.context;
  let status = 200;
  const server = createServer((_, response) => response.writeHead(status).end('ok')).listen(0, '127.0.0.1');
  t.teardown(() => void server.close());
  await new Promise((resolve) => server.once('listening', resolve));
  const text = `calm: 0s
steadyState: [{ name: shop, http: "http://127.0.0.1:${(server.address() as AddressInfo).port}/", contains: ok, timeout: 1m }]
steps: [{ do: kill actor job-controller }, { after: 30m, do: kill pod hello-* }]
`;
  const run = startExperiment(troupe, text);
  await waitFor(() => run.printed.stderr.includes('job-controller restarted'));
  status = 503;
  const failed = await run.ended;
  t.is(failed.code, 1, failed.stderr);
  t.regex(failed.stdout, /1 fault in .*, ended early[^]*shop +held +broken +broken/);
  t.regex(failed.stdout, /FAILED: "shop" failed: the response had status 503\n$/);
  const refused = await startExperiment(troupe, text).ended;
  t.is(refused.code, 2, refused.stderr);
  t.regex(refused.stdout, /0 faults[^]*NOT STARTED: the steady state did not hold before the first fault/);
});

test.serial('an experiment does not pass if a step cannot be injected, or if it is interrupted', async (t) => {
  const { troupe } = t.context;
  const checks = `calm: ${PATIENT}\nsteadyState: [{ ready: deployment/hello, tolerate: ${PATIENT} }]\n`;
  const typo = await startExperiment(troupe, `${checks}steps: [{ do: kill pod app=helo }]`).ended;
  t.is(typo.code, 1, typo.stderr);
  t.regex(typo.stdout, /FAILED: failed to inject "kill pod app=helo": no running pod in default matches/);
  const run = startExperiment(troupe, `${checks}steps: [{ after: 30m, do: kill pod app=hello }]`);
  await waitFor(() => run.printed.stderr.includes('Injecting the faults'));
  run.child.kill('SIGINT');
  const interrupted = await run.ended;
  t.is(interrupted.code, 130, interrupted.stderr);
  t.regex(interrupted.stdout, /INTERRUPTED\n$/);
});
