/** The commands of a fleet, and those that need the data directory, against a real `troupe up` above them. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { release } from '../../../../schemas/release.js';
import { runningCluster } from '../../../../server/process/run-file.js';
import { commandOf, newDataDirectory, startTroupe } from '../../../harness/cluster/troupe-process.js';

test('in a subdirectory with KUBECONFIG, commands agree that the cluster runs, and down stops it', async (t) => {
  const project = newDataDirectory();
  t.teardown(() => rmSync(project, { recursive: true, force: true }));
  const [data, cwd] = [path.join(project, '.troupe'), path.join(project, 'src')];
  mkdirSync(cwd);
  const troupe = await startTroupe(t, { data });
  const env = { ...process.env, KUBECONFIG: troupe.kubeconfig };
  const run = (words: string) => promisify(execFile)(...commandOf(words.split(' ')), { cwd, env });

  t.regex((await run('nodes')).stdout, /^node-1 +pods +\S+ +Ready /m);
  t.regex((await run('nodes drain node-1')).stderr, /^node-1 is drained/m);
  t.regex((await run('k get nodes')).stdout, /SchedulingDisabled/);
  await run('nodes uncordon node-1');
  t.notRegex((await run('k get nodes')).stdout, /SchedulingDisabled/);
  t.regex((await run('doctor')).stdout, /^ok +data folder/m);
  const [, api] = (await run('upgrade status')).stdout.split('\n');
  t.deepEqual(api!.split(/ +/), ['API', troupe.url, release.version]);
  await run('backup ./objects');
  t.true(existsSync(path.join(cwd, 'objects')));

  await t.throwsAsync(run('down --purge --yes'), { message: /you must name the cluster: add --data \S+\.troupe;/ });
  t.truthy(runningCluster(data));
  await run('down');
  t.falsy(runningCluster(data));
  t.true(existsSync(path.join(data, 'store')));
});

test("a command that prefers its directory's cluster to that of KUBECONFIG says so", async (t) => {
  const cwd = newDataDirectory();
  t.teardown(() => rmSync(cwd, { recursive: true, force: true }));
  const [near, far] = await Promise.all([startTroupe(t, { data: path.join(cwd, '.troupe') }), startTroupe(t)]);
  const run = (words: string, KUBECONFIG: string) =>
    promisify(execFile)(...commandOf(words.split(' ')), { cwd, env: { ...process.env, KUBECONFIG } });
  for (const words of ['settings', 'backup save ./objects'])
    t.regex(
      (await run(words, far.kubeconfig)).stderr,
      /acts on the cluster in \S*\.troupe, although KUBECONFIG selects/,
    );
  t.notRegex((await run('settings', near.kubeconfig)).stderr, /Warning/);
});
