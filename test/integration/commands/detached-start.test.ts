/** `up --detach`, as scripts use it. */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { runningCluster } from '../../../server/process/run-file.js';
import { DashboardClient } from '../../harness/cluster/dashboard-client.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { newDataDirectory, runTroupe, troupeEntryPoint } from '../../harness/cluster/troupe-process.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

const why = await findSkipReason({ runtime: 'docker' });
const checkDocker = why ? test.skip : test;

test('a detached start returns when the cluster responds, a second one does nothing, and down --purge leaves no trace', async (t) => {
  const data = newDataDirectory();
  t.teardown(() => rmSync(data, { recursive: true, force: true }));
  const start = ['up', '-d', '--runtime', 'simulated', '--api', '127.0.0.1:0', '--data', data];
  const { stderr } = await runTroupe(start);
  t.teardown(() => runTroupe(['down', '--purge', '--yes', '--data', data]));
  t.regex(stderr, /Troupe is ready after[^]*Try next:[^]*is running in the background/);
  const run = runningCluster(data);
  const { stdout } = await runTroupe(['k', 'get', 'nodes', '--kubeconfig', path.join(data, 'admin.kubeconfig')]);
  t.regex(stdout, /node-1 +Ready/);
  t.regex((await runTroupe(start)).stderr, /is already running \(process \d+, simulated runtime\)\.\n/);
  t.deepEqual(runningCluster(data), run);
  await runTroupe(['down', '--purge', '--yes', '--data', data]);
  t.false(existsSync(data));
});

test('on a terminal, a start prints a login link for the dashboard, which is not in its log', async (t) => {
  const data = newDataDirectory();
  t.teardown(() => runTroupe(['down', '--purge', '--yes', '--data', data]));
  const start = ['up', '-d', '--runtime', 'simulated', '--api', '127.0.0.1:0', '--data', data];
  const command = [process.execPath, troupeEntryPoint, ...start].map(shellWord).join(' ');
  for (const expected of [/is running in the background/, /is already running/]) {
    const { stdout } = await promisify(execFile)('script', ['-qec', command, '/dev/null']);
    t.regex(stdout, expected);
    const dashboard = await DashboardClient.fromLink(/Dashboard +(\S+)/.exec(stdout)![1]!);
    t.is((await dashboard.call('GET', '/api/v1/nodes')).status, 200);
  }
  t.notRegex(readFileSync(path.join(data, 'up.log'), 'utf8'), /#code/);
  await runTroupe(['down', '--purge', '--yes', '--data', data]);
  t.false(existsSync(data));
});

test('a failed detached start reports the cause and exits with its code', async (t) => {
  const data = newDataDirectory();
  t.teardown(() => rmSync(data, { recursive: true, force: true }));
  const start = runTroupe(['up', '--detach', '--runtime', 'simulated', '--bus', 'nats://127.0.0.1:1', '--data', data]);
  const error = (await t.throwsAsync(start)) as Error & { code: number; stderr: string };
  t.is(error.code, 1);
  t.regex(error.stderr, /--store is required/);
});

checkDocker(
  `a start with Docker and several nodes reports that it runs only one${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const data = newDataDirectory();
    t.teardown(() => runTroupe(['down', '--purge', '--yes', '--data', data]));
    const start = ['up', '--detach', '--runtime', 'docker', '--nodes', '3', '--api', '127.0.0.1:0', '--data', data];
    t.regex((await runTroupe(start)).stderr, /^The docker runtime runs one node, not 3\. .*--runtime simulated$/m);
  },
);

test('an empty data directory name is rejected, because it would mean the current directory', async (t) => {
  for (const command of ['up', 'down']) {
    const error = (await t.throwsAsync(runTroupe([command, '--data', '']))) as Error & { stderr: string };
    t.regex(error.stderr, /^error: option '--data-dir, --data <dir>' argument '' is invalid\. Must not be empty\.$/m);
  }
});
