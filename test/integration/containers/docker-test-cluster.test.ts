/** Test clusters with real containers leave the machine as they found it. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import Docker from 'dockerode';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type IsolatedMachine, onIsolatedMachine } from '../../harness/cluster/isolated-machine.js';
import { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { TestClusterRun } from '../../harness/cluster/test-cluster-run.js';

async function runPod(run: TestClusterRun, { owner }: IsolatedMachine): Promise<void> {
  const k = new KubectlSession(await run.line(0), undefined, owner.entering);
  await k.apply(aPod('web', { image: TEST_IMAGE, command: ['sleep', '100000'] }));
  await k.ok(`wait --for=condition=Ready pod/web --timeout=${deadlineFor()}ms`);
}

onIsolatedMachine('two clusters run at once, and nothing remains after an exit or SIGKILL', async (t, machine) => {
  const { entering: [enter = '', ...args] = [], env = {} } = machine.owner;
  const docker = new Docker({ socketPath: env['DOCKER_HOST']!.replace('unix://', '') });
  const nft = findSystemExecutable('nft')!;
  const observe = async () => ({
    containers: (await docker.listContainers({ all: true })).length,
    networks: (await docker.listNetworks()).map(({ Name }) => Name).toSorted(),
    addresses: (await machine.ip('-4 -brief address')).replaceAll(/ +[A-Z]+ +/g, ' '),
    routes: await machine.ip('-4 route'),
    rules: execFileSync(enter, [...args, nft, 'list', 'ruleset'], { encoding: 'utf8', stdio: 'pipe' }).match(
      /.*troupe.*/gi,
    ),
  });
  const before = await observe();
  const line = ['--runtime', 'docker', 'sh', '-c', 'echo "$KUBECONFIG"; read _'];
  // Like a test runner's loader, this module is found only from the working directory.
  const owner = { ...machine.owner, env: { ...env, NODE_OPTIONS: '--require ./package.json' } };
  const [exiting, killed] = [new TestClusterRun(t, line, owner), new TestClusterRun(t, line, owner)];
  await Promise.all([runPod(exiting, machine), runPod(killed, machine)]);
  t.truthy((await observe()).rules);
  killed.child.kill('SIGKILL');
  exiting.child.stdin.end('\n');
  const { ending, stderr } = await exiting.ended;
  t.is(ending, 0, stderr);
  t.notRegex(stderr, /test passed/);
  t.deepEqual(readdirSync(exiting.temporary), []);
  await waitFor(() => readdirSync(killed.temporary).length === 0);
  t.deepEqual(await observe(), before);
  const mounts = readFileSync('/proc/mounts', 'utf8').replaceAll('\\040', ' ');
  for (const { temporary } of [exiting, killed]) t.false(mounts.includes(temporary));
});
