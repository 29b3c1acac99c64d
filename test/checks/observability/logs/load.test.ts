/**
 * The log archive under load, with real containers and an agent that is killed. Run it with `npm run check -- logs`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdirSync, readdirSync, statSync, writeFileSync, existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { ClusterProcesses } from '../../../harness/cluster/cluster-processes.js';
import { engineForGroup } from '../../../harness/cluster/engine-proxy.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { findSkipReason } from '../../../harness/cluster/on-cluster.js';
import { rawApi } from '../../../harness/cluster/raw-api.js';
import {
  newDataDirectory,
  noUpstream,
  startTroupe,
  troupeEntryPoint,
} from '../../../harness/cluster/troupe-process.js';
import { checkOddOutput, checkShutdownOutput } from '../../../harness/cluster/odd-output.js';
import { until } from '../../../harness/deadlines.js';

const pods = Number(process.env['TROUPE_LOG_PODS'] ?? 0);
const check = (title: string, body: (t: ExecutionContext) => Promise<void>) =>
  pods > 0 ? test.serial(title, body) : test.skip(`${title} (skipped: run npm run check -- logs)`, body);

const LINES_PER_POD = 20;
/** 25,000 lines of 200 bytes are 5 MB. */
const LINES_PER_BLOCK = 25_000;
const STEADY_SECONDS = Math.min(60, Math.max(15, pods / 2));
const PODS = '/api/v1/namespaces/default/pods';
const PATIENCE_MS = 600_000;
let cluster: ClusterProcesses;

const api = (method: string, where: string, body?: object) =>
  rawApi(cluster.kubeconfig)(method, where, body && JSON.stringify(body));
const signals = () => path.join(cluster.dataDirectory, 'signals');
const specOf = (script: string) => ({
  restartPolicy: 'Never',
  automountServiceAccountToken: false,
  containers: [
    {
      name: 'app',
      image: TEST_IMAGE,
      command: ['sh', '-c', script],
      volumeMounts: [{ name: 'signals', mountPath: '/signals' }],
    },
  ],
  volumes: [{ name: 'signals', hostPath: { path: signals() } }],
});
const run = (name: string, script: string) => api('POST', PODS, { metadata: { name }, spec: specOf(script) });
const waitForSignal = (name: string) => until(async () => existsSync(path.join(signals(), name)), Boolean, PATIENCE_MS);
/** Writes the lines of block $i, which start with their number. */
const BLOCK = `awk -v i=$i 'BEGIN { p = sprintf("%189s", "x"); for (n = i * ${LINES_PER_BLOCK}; n < (i + 1) * ${LINES_PER_BLOCK}; n++) printf "%09d %s\\n", n, p }'`;

async function finishAndDelete(name: string): Promise<void> {
  await until(
    () => api('GET', `${PODS}/${name}`),
    ({ body }) => body.status?.phase === 'Succeeded',
    PATIENCE_MS,
  );
  await api('DELETE', `${PODS}/${name}`);
  await until(
    () => api('GET', `${PODS}/${name}`),
    ({ status }) => status === 404,
  );
}

/** Runs `troupe logs` for all lines. Returns what it printed on stderr. */
async function readLogs(args: readonly string[], onLine: (line: string) => void): Promise<string> {
  const child = spawn(process.execPath, [
    troupeEntryPoint,
    'logs',
    '--kubeconfig',
    cluster.kubeconfig,
    '--tail',
    'all',
    ...args,
  ]);
  createInterface({ input: child.stdout }).on('line', onLine);
  return (await Promise.all([text(child.stderr), once(child, 'close')]))[0];
}

/** Returns the runs of consecutive line numbers, as `first-last`. */
async function rangesOf(pod: string): Promise<{ ranges: string[]; notes: string }> {
  const ranges: [number, number][] = [];
  const notes = await readLogs([pod, '--no-prefix'], (line) => {
    const [number, last] = [line.length === 199 ? Number(line.slice(0, 9)) : Number.NaN, ranges.at(-1)];
    if (last && last[1] + 1 === number) last[1] = number;
    else ranges.push([number, number]);
  });
  return { ranges: ranges.slice(0, 20).map((range) => range.join('-')), notes };
}

/** Returns the indexes of the Job that lack a pod with all lines, and the pods whose lines are not exactly right. */
async function jobFaults(): Promise<{ missing: number[]; wrong: string[]; notes: string }> {
  const byPod = new Map<string, string[]>();
  const notes = await readLogs(['job/short'], (line) => {
    const [, pod = '', rest = ''] = /^\[(\S+) app\] (.*)$/.exec(line) ?? [];
    byPod.set(pod, [...(byPod.get(pod) ?? []), rest]);
  });
  const indexOf = (pod: string) => Number(pod.split('-')[1]);
  const expected = (pod: string) => Array.from({ length: LINES_PER_POD }, (_, n) => `${indexOf(pod)} ${n + 1}`).join();
  const found = new Set([...byPod.keys()].map(indexOf));
  const missing = Array.from({ length: pods }, (_, index) => index).filter((index) => !found.has(index));
  return {
    missing,
    wrong: [...byPod].filter(([pod, lines]) => lines.join() !== expected(pod)).map(([pod]) => pod),
    notes,
  };
}

/** Returns the seconds until the agent was ready again. */
async function killAgent(meanwhile: () => Promise<unknown>): Promise<string> {
  const [agent, startedMs] = [cluster.nodes[0]!, Date.now()];
  await agent.stop('SIGKILL');
  await meanwhile();
  agent.start();
  await agent.prints(/ ready after/);
  return ((Date.now() - startedMs) / 1_000).toFixed(1);
}

test.before(async () => {
  const why = pods > 0 && (await findSkipReason({ runtime: 'docker' }));
  if (why) throw new Error(why);
});
test.after.always(() => cluster?.stop());

check(`${pods} short-lived pods and a pod that writes 5 MB/s lose no line while the agent is killed`, async (t) => {
  cluster = await ClusterProcesses.start({ runtime: 'docker', hosts: 1 });
  mkdirSync(signals());
  await until(
    () => api('GET', '/api/v1/namespaces/default/serviceaccounts/default'),
    ({ status }) => status === 200,
  );
  const paced = `while [ $(date +%s) -lt $((start + i)) ]; do sleep 0.1; done; ${BLOCK}`;
  await run(
    'steady',
    `touch /signals/steady; start=$(date +%s); for i in $(seq 0 ${STEADY_SECONDS - 1}); do ${paced}; done; touch /signals/steady-done`,
  );
  const template = { spec: specOf(`for n in $(seq ${LINES_PER_POD}); do echo $JOB_COMPLETION_INDEX $n; done`) };
  const spec = { completions: pods, parallelism: 12, completionMode: 'Indexed', backoffLimit: 100, template };
  await api('POST', '/apis/batch/v1/namespaces/default/jobs', { metadata: { name: 'short' }, spec });
  await waitForSignal('steady');
  const outages: string[] = [];
  for (let [done, killMs] = [0, Date.now() + 2_000]; done < pods; await pause(1_000)) {
    if (Date.now() >= killMs) {
      outages.push(await killAgent(() => pause(4_000)));
      // A search waits for the archive to catch up. On a busy machine, the outages would otherwise add up to a long one.
      await api('GET', '/troupe/v1/logs?namespace=default&pod=steady&tail=1&timeoutSeconds=300');
      killMs = Date.now() + (outages.length < 3 ? 10_000 : 120_000);
    }
    await api('DELETE', `${PODS}?labelSelector=job-name&fieldSelector=status.phase%3DSucceeded`);
    done = (await api('GET', '/apis/batch/v1/namespaces/default/jobs/short')).body.status.succeeded ?? 0;
  }
  await api('DELETE', `${PODS}?labelSelector=job-name`);
  await finishAndDelete('steady');
  await until(
    () => api('GET', PODS),
    ({ body }) => body.items.length === 0,
  );
  const [first, last] = ['steady', 'steady-done'].map((name) => statSync(path.join(signals(), name)).mtimeMs);
  t.log(
    `${STEADY_SECONDS * 5} MB in ${((last! - first!) / 1_000).toFixed(1)} s; the agent was ready again after ${outages.join(', ')} s`,
  );
  t.true(outages.length > 0);
  t.deepEqual(await jobFaults(), { missing: [], wrong: [], notes: '' });
  t.deepEqual(await rangesOf('steady'), { ranges: [`0-${STEADY_SECONDS * LINES_PER_BLOCK - 1}`], notes: '' });
});

check('what a longer outage loses shows as a gap, and the silent node is named meanwhile', async (t) => {
  const BLOCKS = 20;
  const burst = `until [ -e /signals/go ]; do sleep 0.2; done; for i in $(seq ${BLOCKS}); do ${BLOCK}; done`;
  await run('burst', `i=0; ${BLOCK}; ${burst}; touch /signals/burst-done`);
  await until(
    () => rangesOf('burst'),
    ({ ranges }) => ranges[0] === `0-${LINES_PER_BLOCK - 1}`,
  );
  await killAgent(async () => {
    writeFileSync(path.join(signals(), 'go'), '');
    t.regex((await rangesOf('burst')).notes, /No complete reply from node node: the node is unreachable/);
    await waitForSignal('burst-done');
  });
  await finishAndDelete('burst');
  const { ranges, notes } = await rangesOf('burst');
  t.log(ranges.join(', '), notes);
  t.regex(ranges.join(), new RegExp(`^0-${LINES_PER_BLOCK - 1},\\d+-${(BLOCKS + 1) * LINES_PER_BLOCK - 1}$`));
  t.regex(notes, /^Gap: \[burst app\] lines from \S+ to \S+: deleted before the node agent could read them\n$/);
});

check("a pod that floods its log does not push out others' logs", async (t) => {
  const budgetBytes = 32 * 1024 ** 2 + pods * 8_192;
  await cluster.nodes[0]!.stop();
  const agent = cluster.role('node', 'node', [
    '--runtime',
    'docker',
    ...noUpstream,
    '--log-archive-size',
    `${budgetBytes}`,
  ]);
  cluster.nodes[0] = agent;
  await agent.prints(/ ready after/);
  await run('flood', 'head -c 80000000 /dev/urandom | base64 -w 8000; echo end');
  await finishAndDelete('flood');
  let last = '';
  const notes = await readLogs(['flood', '--grep', '^end$'], (line) => (last = line));
  const directory = path.join(agent.dataDirectory, 'log-archive');
  const bytes = readdirSync(directory).reduce(
    (sum, name) => sum + (statSync(path.join(directory, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
  t.log(`${bytes} of ${budgetBytes} bytes`, notes);
  t.regex(notes, /^Gap: \[flood app\] \d+ lines from .* within its size\n$/);
  t.is(last, '[flood app] end');
  t.true(bytes <= budgetBytes);
  t.deepEqual(await jobFaults(), { missing: [], wrong: [], notes: '' });
  await cluster.stop();
});

check('on a remote agent, a RoleBinding shows no other or earlier namespace', async (t) => {
  cluster = await ClusterProcesses.start({ runtime: 'docker', hosts: 1 });
  mkdirSync(signals());
  const create = (where: string, object: object) =>
    until(
      () => api('POST', where, object),
      ({ status }) => status === 201,
    );
  const logIn = async (namespace: string, name: string) => {
    await create('/api/v1/namespaces', { metadata: { name: namespace } });
    await create(`/api/v1/namespaces/${namespace}/pods`, { metadata: { name }, spec: specOf(`echo ${name}`) });
    await until(
      () => api('GET', `/api/v1/namespaces/${namespace}/pods/${name}`),
      ({ body }) => body.status.phase === 'Succeeded',
    );
  };
  const linesFor = async (headers: Record<string, string>) => {
    const { body } = await rawApi(cluster.kubeconfig)('GET', '/troupe/v1/logs', undefined, { headers });
    return [...String(body).matchAll(/"text":"(\w+)"/g)].map(([, line]) => line).join();
  };
  await logIn('other', 'foreign');
  await logIn('shop', 'earlier');
  await api('DELETE', '/api/v1/namespaces/shop');
  await logIn('shop', 'own');
  await create('/apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings', {
    metadata: { name: 'alice' },
    subjects: [{ kind: 'User', name: 'alice' }],
    roleRef: { kind: 'ClusterRole', name: 'view' },
  });
  t.is(await until(() => linesFor({ 'impersonate-user': 'alice' }), Boolean), 'own');
  t.is(await linesFor({}), 'foreign,earlier,own');
  await cluster.stop();
});

check("an agent without root archives through the engine's API", async (t) => {
  const [home, user] = [newDataDirectory(), { uid: 65_432, gid: 65_433 }];
  t.teardown(() => rmSync(home, { recursive: true, force: true }));
  const [data, socket] = [path.join(home, 'data'), path.join(home, 'docker.sock')];
  mkdirSync(data);
  for (const directory of [home, data]) chownSync(directory, user.uid, user.gid);
  await engineForGroup(t, socket, user.gid);
  const as = { ...user, env: { DOCKER_HOST: `unix://${socket}`, HOME: home } };
  const troupe = await startTroupe(t, { runtime: 'docker', data, as });
  await checkOddOutput(t, troupe);
  await checkShutdownOutput(t, troupe);
});

check('`troupe down` archives what pods log while they terminate', async (t) => {
  await checkShutdownOutput(t, await startTroupe(t, { runtime: 'docker' }));
});
