/**
 * Agents that run real containers and have one connection to NATS: long streams, and outages of NATS and agents that
 * must not affect the containers.
 */
import '../../harness/cluster/in-cluster-setting.js';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import test from 'ava';
import Docker from 'dockerode';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { requestApiFromPod } from '../../harness/cluster/request-api-from-pod.js';
import { ClusterProcesses } from '../../harness/cluster/cluster-processes.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { deadlineFor, until } from '../../harness/deadlines.js';

const why = await findSkipReason({ runtime: 'docker' });
const check = why ? test.skip : test.serial;
const docker = new Docker();
let cluster: ClusterProcesses;
let k: KubectlSession;

if (!why) {
  test.before(async () => {
    cluster = await ClusterProcesses.start({ runtime: 'docker', hosts: 1 });
    k = cluster.kubectl.in('default');
    await k.apply(aPod('p', sh('trap "exit 0" TERM; echo up; sleep 100000 & wait')));
    await k.apply(aPod('q', sh('trap "exit 0" TERM; sleep 100000 & wait')));
    await k.ok('wait --for=condition=Ready pod/p pod/q --timeout=60s');
  });
  test.after.always(() => cluster?.stop());
}

const sh = (script: string) => ({ image: TEST_IMAGE, command: ['sh', '-c', script] });
const skipped = why ? ` (skipped: ${why})` : '';
const megabyte = 1_024 * 1_024;

// biome-ignore lint/suspicious/noExplicitAny: a status that a test looks into
const containerOf = async (pod: string): Promise<any> => (await k.get(`pod ${pod}`)).status.containerStatuses[0];
const idOf = (status: { containerID: string }) => status.containerID.replace('docker://', '');

/** The resident set size of a process, in MB. */
const megabytesOf = (pid: number): number =>
  Number(/VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) / 1_024;

check(`pods reach the API over the bus when the gateway listens only locally${skipped}`, async (t) => {
  const reached = await k.run(['exec', 'p', '--', 'nc', '-w', '5', 'kubernetes.default', '443']);
  t.deepEqual([reached.code, reached.stderr], [0, '']);
  const answer = await requestApiFromPod(k, 'p', '/api/v1/namespaces/default/secrets');
  t.is(answer, '403', 'RBAC denies the request, and the certificate is valid for this address');
});

check(`streaming 200 MB while another reader stalls grows no process by 100 MB${skipped}`, async (t) => {
  const pids = [cluster.gateway.pid, cluster.nodes[0]!.pid, cluster.nats.pid];
  const before = pids.map(megabytesOf);
  const most = [...before];
  const look = setInterval(() => pids.forEach((pid, i) => (most[i] = Math.max(most[i]!, megabytesOf(pid)))), 100);
  t.teardown(() => clearInterval(look));
  const endless = k.start(['exec', 'p', '--', 'cat', '/dev/zero']);
  endless.child.stdout!.removeAllListeners('data').pause(); // Simulates a stalled reader.
  let bytes = 0;
  const copy = k.start(['exec', 'p', '--', 'head', '-c', String(200 * megabyte), '/dev/zero']);
  copy.child.stdout!.removeAllListeners('data').on('data', (chunk: Buffer) => (bytes += chunk.length));
  t.is((await copy.ended).code, 0);
  t.is(bytes, 200 * megabyte);
  await endless.stop('SIGKILL');
  const grown = most.map((megabytes, i) => Math.round(megabytes - before[i]!));
  t.log(`grown by ${grown.join(', ')} MB (gateway, agent, NATS)`);
  t.true(
    grown.every((megabytes) => megabytes < 100),
    `gateway, agent, NATS grew by ${grown.join(', ')} MB`,
  );
});

check(`a restart of NATS ends streams with an error instead of a hang, and the next ones work${skipped}`, async (t) => {
  const endless = k.start(['exec', 'p', '--', 'sh', '-c', 'while :; do echo on; sleep 0.1; done']);
  await endless.prints(/on\n/);
  const follow = k.start('logs -f p');
  // The stream must be open first: one requested during the outage would wait and then continue.
  await follow.prints(/up\n/);
  await cluster.nats.kill();
  await cluster.nats.startAgain();
  const timeout = pause(deadlineFor(20_000), undefined, { ref: false });
  const outcome = await Promise.race([Promise.all([endless.ended, follow.ended]), timeout]);
  t.truthy(outcome, 'kubectl hangs');
  t.not(outcome![0].code, 0);
  t.regex(outcome![0].stderr, /NATS|stream/);
  await until(
    () => k.run('exec p -- echo again'),
    ({ stdout }) => stdout === 'again\n',
  );
});

check(
  `without NATS an agent restarts crashed containers, also after its own kill -9, and adopts the rest${skipped}`,
  async (t) => {
    const [agent] = cluster.nodes;
    const [p, q] = [idOf(await containerOf('p')), idOf(await containerOf('q'))];
    // Concurrent tests have pods with the same names.
    const uids = { p: (await k.get('pod p')).metadata.uid, q: (await k.get('pod q')).metadata.uid };
    const running = async (pod: keyof typeof uids) => {
      const filters = {
        label: [`io.kubernetes.pod.uid=${uids[pod]}`, 'io.kubernetes.container.name=main'],
        status: ['running'],
      };
      return (await docker.listContainers({ filters })).map(({ Id }) => Id);
    };
    await cluster.nats.kill();
    await docker.getContainer(p).kill();
    const [second] = await until(
      () => running('p'),
      (ids) => ids.length === 1 && ids[0] !== p,
    );
    await agent!.stop('SIGKILL');
    await docker.getContainer(second!).kill();
    agent!.start();
    await until(
      () => running('p'),
      (ids) => ids.length === 1 && ids[0] !== second,
      60_000,
    );
    t.deepEqual(await running('q'), [q]);
    await cluster.nats.startAgain();
    const after = await until(
      () => containerOf('p'),
      (status) => status.restartCount === 2 && status.ready,
    );
    t.deepEqual([idOf(after)], await running('p'));
    const other = await containerOf('q');
    t.deepEqual([idOf(other), other.restartCount], [q, 0]);
  },
);
