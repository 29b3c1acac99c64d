/**
 * Services of type LoadBalancer without a cloud provider. They get the machine's own address, which is tested from
 * pods, from the machine, and from outside the cluster.
 */
import net from 'node:net';
import { Writable } from 'node:stream';
import { until } from '../../harness/deadlines.js';
import { aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { findDocker, TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const check = await onCluster({ runtime: 'docker' });

const serve = {
  image: TEST_IMAGE,
  command: ['sh', '-c', 'exec nc -ll -p 8080 -e hostname'],
};

const balanced = (name: string, port: number, spec: object = {}): object => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { type: 'LoadBalancer', selector: { app: 'web' }, ports: [{ port, targetPort: 8_080 }], ...spec },
});

const addressOf = async (k: KubectlSession, name: string): Promise<string> => {
  const path = `get service ${name} -o jsonpath={.status.loadBalancer.ingress[*].ip}`;
  return until(() => k.ok(path), Boolean);
};

const whyWaiting = (k: KubectlSession, name: string): Promise<string> =>
  until(
    () => k.ok(`get events --field-selector reason=SyncLoadBalancerFailed,involvedObject.name=${name}`),
    (shown) => shown.includes(`service/${name}`),
  );

/** Connects from a container outside the cluster, and returns its output. */
async function fromOutside(address: string, port: number): Promise<string> {
  const { docker } = await findDocker();
  const said: Buffer[] = [];
  const output = new Writable({
    write(chunk: Buffer, _, next) {
      said.push(chunk);
      next();
    },
  });
  const ask = `nc -w 2 ${address} ${port} </dev/null 2>&1; true`;
  await docker!.run(TEST_IMAGE, ['sh', '-c', ask], output, { Tty: true, HostConfig: { AutoRemove: true } });
  return Buffer.concat(said).toString().trim();
}

check("a load balancer has the machine's address, and serves all clients there", async (t, { k }) => {
  await k.apply(aDeployment('web', serve), balanced('web', 18_080), aPod('client', serve));
  await k.apply(balanced('ranged', 18_081, { loadBalancerSourceRanges: ['192.0.2.0/24'] }));
  await k.ok('rollout status deploy/web --timeout=60s');
  await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
  const address = await addressOf(k, 'web');
  t.is((await k.get('nodes')).items[0].status.addresses[0].address, address);
  const isAnswer = (text: string) => text.startsWith('web-');
  t.true(isAnswer(await until(() => fromOutside(address, 18_080), isAnswer)));
  t.true(isAnswer(await k.ok(`exec client -- nc -w 5 ${address} 18080`)));
  t.is(await addressOf(k, 'ranged'), address);
  t.regex(await fromOutside(address, 18_081), /timed out/, 'the client is outside loadBalancerSourceRanges');
});

check(
  'a load balancer does not take a port that another Service or a process holds, and an event reports it',
  async (t, { k }) => {
    await k.apply(balanced('first', 18_090));
    const address = await addressOf(k, 'first');
    await k.apply(balanced('second', 18_090));
    t.regex(await whyWaiting(k, 'second'), /port 18090\/TCP of the nodes is already used by Service \S+\/first/);
    t.regex(await k.ok('get service second'), /<pending>/);

    const program = net.createServer((socket) => socket.end('program'));
    await new Promise<void>((resolve) => program.listen(18_091, address, resolve));
    t.teardown(() => program.close());
    await k.apply(balanced('late', 18_091));
    t.regex(await whyWaiting(k, 'late'), /a process on node \S+ is already listening on port 18091\/TCP/);
    t.is(await fromOutside(address, 18_091), 'program');
  },
);

check('the health check node port tells external load balancers which nodes have pods', async (t, { k }) => {
  await k.apply(balanced('web', 18_100, { externalTrafficPolicy: 'Local' }));
  const { healthCheckNodePort } = (await k.get('service web')).spec;
  const { address } = (await k.get('nodes')).items[0].status.addresses[0];
  const ask = async () => {
    const answer = await fetch(`http://${address}:${healthCheckNodePort}/`).catch(() => undefined);
    return `${answer?.status} ${(await answer?.text())?.match(/"localEndpoints": \d+/)?.[0]}`;
  };
  const becomes = (wanted: string) => until(ask, (answer) => answer === wanted);
  t.is(await becomes('503 "localEndpoints": 0'), '503 "localEndpoints": 0');
  t.regex(await k.ok('get service web'), /<pending>/);
  await k.apply(aDeployment('web', serve));
  t.is(await becomes('200 "localEndpoints": 2'), '200 "localEndpoints": 2');
  t.is(await addressOf(k, 'web'), address);
});

check("troupe network lists a Service's endpoints, and trace reports why a pod cannot reach it", async (t, place) => {
  const { k, namespace, troupe } = place;
  const network = (...args: string[]) =>
    runTroupe(['network', ...args, '-n', namespace, '--kubeconfig', troupe.kubeconfig]);
  await k.apply(
    aDeployment('web', serve),
    balanced('web', 18_110),
    balanced('wrong', 18_111, { selector: { app: 'wep' } }),
  );
  await k.ok('rollout status deploy/web --timeout=60s');
  await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
  const address = await addressOf(k, 'web');
  const row = new RegExp(`${namespace}/web +loadBalancer +${address}:18110/TCP +10[.\\d]+:8080, 10[.\\d]+:8080`);
  const shown = await until(
    async () => (await network()).stdout,
    (text) => row.test(text),
  );
  t.regex(shown, /^Driver: +nftables /m);
  const pod = (await k.get('pod -l app=web')).items[0].metadata.name;
  t.regex(
    (await network('trace', pod, 'web')).stdout,
    /every pod responds to the node's probe\nThe connection succeeds\.\n$/,
  );
  const failed = await t.throwsAsync<Error & { stdout: string }>(network('trace', pod, 'wrong:18111'));
  t.regex(failed.stdout, /selector app=wep matches no pod\n +→ pod web-\S+ has app=web/);
});
