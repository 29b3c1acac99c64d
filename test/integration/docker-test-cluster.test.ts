/** Test clusters with real containers leave the machine as they found it. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import Docker from 'dockerode';
import { aPod } from '../harness/a-workload.js';
import { waitFor } from '../harness/deadlines.js';
import { TEST_IMAGE } from '../harness/images.js';
import { onIsolatedMachine } from '../harness/isolated-machine.js';
import { rawApi } from '../harness/raw-api.js';
import { TestClusterRun } from '../harness/test-cluster-run.js';

const PODS = '/api/v1/namespaces/default/pods';

async function runPod(run: TestClusterRun): Promise<void> {
  const api = rawApi(await run.line(0));
  await api('POST', PODS, JSON.stringify(aPod('web', { image: TEST_IMAGE, command: ['sleep', '100000'] })));
  await waitFor(async () => (await api('GET', `${PODS}/web`)).body.status.phase === 'Running');
}

onIsolatedMachine('two clusters run at once, and nothing remains after an exit or SIGKILL', async (t, machine) => {
  const { entering: [enter = '', ...args] = [], env = {} } = machine.owner;
  const docker = new Docker({ socketPath: env['DOCKER_HOST']!.replace('unix://', '') });
  const observe = async () => ({
    containers: (await docker.listContainers({ all: true })).length,
    networks: (await docker.listNetworks()).map(({ Name }) => Name).toSorted(),
    addresses: (await machine.ip('-4 -brief address')).replaceAll(/ +[A-Z]+ +/g, ' '),
    routes: await machine.ip('-4 route'),
    rules: execFileSync(enter, [...args, 'nft', 'list', 'ruleset'], { encoding: 'utf8' }).match(/.*troupe.*/gi),
  });
  const before = await observe();
  const line = ['--runtime', 'docker', 'sh', '-c', 'echo "$KUBECONFIG"; read _'];
  const [exiting, killed] = [new TestClusterRun(t, line, machine.owner), new TestClusterRun(t, line, machine.owner)];
  await Promise.all([runPod(exiting), runPod(killed)]);
  t.truthy((await observe()).rules);
  killed.child.kill('SIGKILL');
  exiting.child.stdin.end('\n');
  t.like(await exiting.ended, { ending: 0, stderr: '' });
  t.deepEqual(readdirSync(exiting.temporary), []);
  await waitFor(() => readdirSync(killed.temporary).length === 0);
  t.deepEqual(await observe(), before);
  for (const { temporary } of [exiting, killed]) t.false(readFileSync('/proc/mounts', 'utf8').includes(temporary));
});
