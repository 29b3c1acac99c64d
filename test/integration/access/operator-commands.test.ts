/** `troupe actors` and `troupe chaos` in a cluster of real processes, as an operator sees them. */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import anyTest, { type TestFn } from 'ava';
import type { RunReport } from '../../../chaos/report.js';
import { ClusterProcesses, RoleProcess, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { until, waitFor } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe, troupeEntryPoint } from '../../harness/cluster/troupe-process.js';

const test = anyTest as TestFn<{ cluster: ClusterProcesses }>;
const why = whyNoCluster();
const real = why === undefined ? test.serial : (title: string) => test.skip(`${title} (${why})`, () => {});

if (why === undefined) {
  test.before(async (t) => {
    t.context.cluster = await ClusterProcesses.start({ hosts: 2, flags: ['--allow-chaos'] });
  });
  test.after.always((t) => t.context.cluster?.stop());
}

/** Returns a command's output, even if it fails. */
async function troupe(cluster: ClusterProcesses, ...args: string[]): Promise<string> {
  const result = await runTroupe([...args, '--bus', cluster.nats.url]).catch(
    (error: Error & { stdout?: string; stderr?: string }) => ({
      stdout: error.stdout ?? '',
      stderr: error.stderr ?? '',
    }),
  );
  return result.stdout + result.stderr;
}

/** Repeats the command until its output matches, which may require a shard handover. */
const prints = (pattern: RegExp, command: () => Promise<string>): Promise<string> =>
  until(command, (text) => pattern.test(text));

function planIn(cluster: ClusterProcesses, name: string, text: string): string {
  const file = path.join(cluster.dataDirectory, name);
  writeFileSync(file, text);
  return file;
}

real('actors lists each host with its shards, and shows an actor on any host', async (t) => {
  const { cluster } = t.context;
  // The node's link actor starts with its agent, possibly after the last shard gets an owner.
  const isComplete = /node-link +8\/8 +host-1:\d host-2:\d +\S+ +1 [^]*pods +64\/64 +host-1:\d+ host-2:\d+/;
  // Other types may still be moving to the second host.
  const isSettled = (text: string) => isComplete.test(text) && !text.includes('without owner');
  const listed = await until(() => troupe(cluster, 'actors'), isSettled);
  t.regex(listed, /HOST +LEASE +UP +SHARDS +ACTORS/);
  t.regex(listed, /host-1 +held +\d+s +\d+/);
  t.regex(listed, /pods +64\/64 +host-1:\d+ host-2:\d+ +\d/);
  t.regex(listed, /controller-replicaset-controller +16\/16 +host-1:6 host-2:10 /);
  t.regex(listed, /controller-cronjob-controller +1\/1 +host-[12] /);
  t.regex(listed, /auctioneer\/main +host-[12] +\d+ +\d+ +0 +<none>/);
  t.false(listed.includes('without owner'), listed);
  t.regex(await troupe(cluster, 'actors', 'show', 'node-link/node-1'), /Host: +host-[12]\n/);
  const shown = await troupe(cluster, 'actors', 'show', 'namespaces/default');
  t.regex(shown, /Kind: +resource actor\nHost: +host-[12]\nShard: +namespaces#\d+ \(epoch \d+, store generation \d+\)/);
  t.regex(shown, /State: +revision \d+ \(resourceVersion \d+\), \d+ bytes/);
  t.regex(await troupe(cluster, 'actors', 'show', 'replicaset-controller'), /Kind: +controller .*\n[^]*Queue: +0 keys/);
  t.regex(
    await troupe(cluster, 'actors', 'show', 'nothing'),
    /^troupe: actor nothing was not found on any host: use TYPE/,
  );
  const throughApi = async (...args: string[]) =>
    (await runTroupe([...args, '--kubeconfig', cluster.kubeconfig])).stdout;
  t.regex(await prints(isComplete, () => throughApi('actors')), isComplete);
  t.regex(
    await throughApi('chaos', 'kill', 'actor', 'cronjob-controller'),
    /^host-[12]: cronjob-controller restarted\n$/,
  );
});

real('a custom type keeps its objects when its shard count changes, and bad counts are refused', async (t) => {
  const { cluster } = t.context;
  const api = rawApi(cluster.kubeconfig);
  const shards = (...args: string[]) => runTroupe(['shards', ...args, '--store', cluster.redis.url]);
  const [type, widgets] = ['widgets.example.com', '/apis/example.com/v1/namespaces/default/widgets'];
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  const spec = { group: 'example.com', scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget' }, versions };
  const definition = JSON.stringify({ metadata: { name: type }, spec });
  t.is((await api('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition)).status, 201);
  await prints(/200/, async () => String((await api('GET', widgets)).status));
  const names = Array.from({ length: 8 }, (_, i) => `w-${i}`);
  for (const name of names) {
    const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name } };
    t.is((await api('POST', widgets, JSON.stringify(widget))).status, 201);
  }
  for (const count of [4, 2]) {
    t.regex((await shards('set', type, String(count))).stdout, new RegExp(`of ${type} from \\d to ${count}\\.`));
    const patch = JSON.stringify({ metadata: { labels: { count: String(count) } } });
    const isOwned = new RegExp(`${type} +${count}/${count} `);
    t.regex(await prints(isOwned, () => troupe(cluster, 'actors')), isOwned);
    for (const name of names)
      t.is((await api('PATCH', `${widgets}/${name}`, patch, { type: 'application/merge-patch+json' })).status, 200);
    t.is((await api('GET', `${widgets}?labelSelector=count%3D${count}`)).body.items.length, names.length);
  }
  t.regex(
    (await shards()).stdout,
    /^NAME +SHARDS +DEFAULT +BY\ncontrollers +16 +16 +namespace\n[^]*widgets.example.com +2 +1 +name\n/,
  );
  await t.throwsAsync(shards('set', type, '2', '--by', 'namespace'), { message: /can only be divided by name/ });
  for (const by of ['name', 'namespace']) {
    t.regex((await shards('set', 'pods', '64', '--by', by)).stdout, new RegExp(`to 64 by ${by}\\.`));
    t.regex((await shards()).stdout, new RegExp(`\npods +64 +64 +${by}\n`));
  }
  for (const by of ['name', 'namespace']) await shards('set', 'jobs.batch', '16', '--by', by);
  t.notRegex((await shards('set', 'controllers', '32')).stdout, /Warning/, 'Jobs follow the controllers again');
  await shards('set', 'controllers', '16');
  t.regex((await shards('set', 'jobs.batch', '8')).stdout, /Warning: jobs.batch have fewer shards/);
  await shards('set', 'jobs.batch', '16');
  await t.throwsAsync(shards('set', type, '3'), { message: /"3" is not a valid shard count/ });
  await t.throwsAsync(shards('set', 'gadgets', '4'), { message: /the cluster has no type "gadgets"/ });
});

real('a killed actor and shard recover, with a restart count and a newer epoch', async (t) => {
  const { cluster } = t.context;
  const epochOf = async () =>
    Number(
      /epoch (\d+)/.exec(await prints(/epoch/, () => troupe(cluster, 'actors', 'show', 'namespaces/default')))?.[1],
    );
  const before = await epochOf();
  const shard = /namespaces#\d+/.exec(await troupe(cluster, 'actors', 'show', 'namespaces/default'))![0];
  t.regex(
    await troupe(cluster, 'chaos', 'kill', 'actor', 'namespaces/default'),
    /^host-[12]: namespaces\/default killed/,
  );
  t.regex(
    await troupe(cluster, 'actors', 'show', 'namespaces/default'),
    /Restarts: +1\nLast error: killed by an operator/,
  );
  t.regex(await troupe(cluster, 'chaos', 'kill', 'shard', shard), new RegExp(`${shard} dropped at epoch ${before}`));
  await prints(new RegExp(`epoch ${before + 1}`), () => troupe(cluster, 'actors', 'show', 'namespaces/default'));
  t.is(await epochOf(), before + 1);
  t.regex(
    await troupe(cluster, 'chaos', 'kill', 'host', 'host-9'),
    /no host matches host-9: choose from host-1, host-2/,
  );
});

real('a chaos plan runs under load, all checks pass, and the report includes recovery times', async (t) => {
  const { cluster } = t.context;
  const plan = planIn(
    cluster,
    'plan.yaml',
    `
for: 8s
calm: 20s
steps:
  - { after: 1s, do: "drop changes.> --rate 0.3 --for 2s" }
  - { after: 1s, do: "kill shard configmaps#*" }
  - { after: 2s, do: "pause host * --for 3s" }
  - { after: 1s, do: "kill gateway *" }
`,
  );
  const args = ['--plan', plan, '--seed', '4', '--kubeconfig', cluster.kubeconfig, '-o', 'json'];
  const printed = await troupe(cluster, 'chaos', 'run', ...args);
  const report = JSON.parse(printed.slice(printed.indexOf('{\n'), printed.lastIndexOf('\n}') + 2)) as RunReport;
  t.deepEqual(
    report.checks.map(({ name, verdict, detail }) => (verdict === 'held' ? verdict : `${name}: ${detail}`)),
    Array.from({ length: 6 }, () => 'held'),
  );
  t.true(report.traffic!.acknowledged > 20, JSON.stringify(report.traffic));
  const [dropped, shard, paused, gateway] = report.faults;
  t.is(dropped!.struck, '4 processes', 'two hosts, the gateway and the agent');
  t.regex(gateway!.why!, /skipped gateway gateway: it is the last gateway/);
  t.is(typeof shard!.recoveryMs, 'number', 'a shard was served again');
  t.is(typeof paused!.recoveryMs, 'number', 'a paused host was replaced');
});

real('Ctrl-C stops all faults of a run, and still reports the findings', async (t) => {
  const { cluster } = t.context;
  const plan = planIn(cluster, 'long.yaml', 'for: 5m\nsteps: [{ do: "delay heads --rate 1 --for 5m" }]');
  const args = ['chaos', 'run', '--plan', plan, '--bus', cluster.nats.url];
  const child = spawn(process.execPath, [troupeEntryPoint, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  const ended = new Promise((resolve) => child.once('close', resolve));
  await waitFor(() => output.includes('in 4 processes'));
  t.regex(await troupe(cluster, 'chaos', 'status'), /host +host-1 +\d+ +delay heads/);
  child.kill('SIGINT');
  t.is(await ended, 0, output);
  t.regex(output, /ended early[^]*every acknowledged write is there +not checked +without --kubeconfig[^]*passed/);
  t.notRegex(await troupe(cluster, 'chaos', 'status'), /delay heads/);
});

real("a cluster created without the flag accepts no faults, regardless of a process's flags", async (t) => {
  const { cluster } = t.context;
  const start = (name: string, ...flags: string[]) => {
    const own = ['--cluster', 'careful', '--bus', cluster.nats.url, '--store', cluster.redis.url, '--name', name];
    const host = new RoleProcess('host', path.join(cluster.dataDirectory, `careful-${name}`), [...own, ...flags]);
    t.teardown(() => host.stop('SIGKILL'));
    return host;
  };
  await start('one').prints(/ready after/);
  const other = start('two', '--allow-chaos');
  t.is(await other.ended(), 1);
  t.regex(
    other.output,
    /^troupe: cluster careful was created without --allow-chaos and never accepts fault injection/m,
  );
  t.regex(
    await troupe(cluster, 'chaos', 'kill', 'host', 'one', '--cluster', 'careful'),
    /^troupe: no process of cluster careful accepts fault injection/,
  );
});
