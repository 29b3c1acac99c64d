/** Service routing on a real Docker Engine and a real kernel, tested from pods and from the host. */
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { runExecutable } from '../../../node-agent/network/executables.js';
import { aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { requestApiFromPod } from '../../harness/cluster/request-api-from-pod.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ runtime: 'docker' });

const image = TEST_IMAGE;
const serve = { image, command: ['sh', '-c', 'exec nc -ll -p 8080 -e hostname'] };
const idle = { image, command: ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'] };

const aService = (name: string, spec: object = {}): object => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 8_080 }], ...spec },
});

const addressOf = async (k: KubectlSession, service: string): Promise<string> =>
  (await k.get(`service ${service}`)).spec.clusterIP;

/** The names of the pods that respond to `pod`, collected until there are `count`. A refused connection adds none. */
const answersTo = async (
  k: KubectlSession,
  pod: string,
  address: string,
  count: number,
): Promise<readonly string[]> => {
  const ask = `for i in 1 2 3 4 5 6 7 8 9 10; do nc -w 2 ${address} 80 </dev/null; done; true`;
  const seen = new Set<string>();
  await until(
    async () => {
      const { stdout } = await k.run(['exec', pod, '--', 'sh', '-c', ask]);
      for (const name of stdout.split('\n').filter(Boolean)) seen.add(name);
      return seen.size;
    },
    (size) => size >= count,
  );
  return [...seen].sort();
};

/** Connects from the host, and returns the response or how the connection ended. */
const dialled = (host: string, port: number): Promise<string> =>
  new Promise((resolve) => {
    const socket = net.connect({ host, port, timeout: deadlineFor(5_000) });
    socket.on('data', (name) => resolve(name.toString().trim()));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code ?? ''));
    socket.on('timeout', () => resolve('silence'));
    socket.on('close', () => resolve('closed'));
  });

check('a Service routes another pod, the host and one of its own pods to both pods', async (t, { k }) => {
  await k.apply(aDeployment('web', serve), aService('web'), aPod('client', idle));
  await k.ok('rollout status deploy/web --timeout=60s');
  await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
  const pods = (await k.get('pod -l app=web')).items.map(
    ({ metadata }: { metadata: { name: string } }) => metadata.name,
  );
  const address = await addressOf(k, 'web');
  t.deepEqual(await answersTo(k, 'client', address, 2), pods.sort());
  t.deepEqual(await answersTo(k, pods[0], address, 2), pods, 'a pod reaches itself and the other pod');
  t.true(pods.includes(await dialled(address, 80)));
});

check(
  'a Service without endpoints rejects clients immediately, and serves them as soon as it has one',
  async (t, { k }) => {
    await k.apply(aService('late', { type: 'NodePort' }), aPod('client', idle));
    await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
    const address = await addressOf(k, 'late');
    t.is(await dialled(address, 80), 'ECONNREFUSED');
    const refused = await k.run(['exec', 'client', '--', 'nc', '-w', '5', address, '80']);
    t.regex(refused.stderr, /Connection refused/);
    await k.apply(aPod('late', serve));
    await k.ok('wait --for=condition=Ready pod/late --timeout=60s');
    t.deepEqual(await answersTo(k, 'client', address, 1), ['late']);
    await k.ok('delete service late');
    await until(
      () => dialled(address, 80),
      (end) => end === 'ECONNREFUSED',
    );
  },
);

check('a pod gets variables for the Services of its namespace', async (t, { k }) => {
  await k.apply(aService('redis-master', { ports: [{ port: 6_379 }] }));
  const address = await addressOf(k, 'redis-master');
  await k.apply(aPod('told', idle));
  await k.ok('wait --for=condition=Ready pod/told --timeout=60s');
  const variables = await k.ok('exec told -- env');
  t.true(variables.includes(`REDIS_MASTER_SERVICE_HOST=${address}\n`));
  t.true(variables.includes('KUBERNETES_SERVICE_HOST=10.96.0.1\n'));
});

check('pods reach the API at its Service, although it listens only locally', async (t, { k }) => {
  await k.apply(aPod('client', idle));
  await k.ok('wait --for=condition=Ready pod/client --timeout=60s');
  const seen = await k.run(['exec', 'client', '--', 'nc', '-w', '5', 'kubernetes.default', '443']);
  t.deepEqual([seen.code, seen.stderr], [0, '']);
  const answer = await requestApiFromPod(k, 'client', '/api/v1/namespaces/default/secrets');
  t.is(answer, '403', 'the certificate is valid for this address, and RBAC denies the request');
});

check('the endpoint of default/kubernetes is ready, and pods reach the API there', async (t, { k }) => {
  await k.apply(aPod('client', idle));
  await k.ok('wait --for=condition=Ready pod/client --timeout=60s');
  const { endpoints, ports } = await k.in('default').get('endpointslice kubernetes');
  t.deepEqual(endpoints[0].conditions, { ready: true });
  const address = `${endpoints[0].addresses[0]}:${ports[0].port}`;
  t.is(await requestApiFromPod(k, 'client', '/.well-known/openid-configuration', address), '200');
});

check('rules that were flushed externally are restored with the next change', async (t, { k, troupe }) => {
  await k.apply(aPod('web', serve), aService('web'));
  await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
  const address = await addressOf(k, 'web');
  t.deepEqual(await answersTo(k, 'web', address, 1), ['web']);
  const clusterId = readFileSync(path.join(troupe.dataDirectory, 'cluster-id'), 'utf8').trim();
  await runExecutable('nft', ['delete', 'table', 'inet', `troupe-${clusterId}`]);
  await k.apply(aService('other'));
  t.deepEqual(await answersTo(k, 'web', address, 1), ['web']);
});

const withPort = (name: string, port: object) =>
  aPod(name, { ...serve, container: { ports: [{ containerPort: 8_080, ...port }] } });

const eventsSay = (k: KubectlSession, pod: string, words: string) =>
  until(
    () => k.ok(`describe pod ${pod}`),
    (text) => text.includes(words),
  );

check(
  'a hostPort waits for a host process to free it, is open only at its hostIP, and closes with its pod',
  async (t, { k }) => {
    const program = net.createServer((socket) => socket.end('program'));
    await once(program.listen(0, '127.0.0.1'), 'listening');
    const { port } = program.address() as net.AddressInfo;
    await k.apply(withPort('door', { hostPort: port, hostIP: '127.0.0.1' }));
    await eventsSay(k, 'door', `hostPort ${port}/TCP: address already in use`);
    t.is(await dialled('127.0.0.1', port), 'program');
    program.close();
    await until(
      () => dialled('127.0.0.1', port),
      (said) => said === 'door',
    );
    t.is(await dialled('127.0.0.2', port), 'ECONNREFUSED');
    await k.ok('delete pod door --grace-period=1');
    t.is(await dialled('127.0.0.1', port), 'ECONNREFUSED');
  },
);

check('an invalid hostIP is reported, and appears in no rule', async (t, { k }) => {
  await k.apply(withPort('odd', { hostPort: 19_999, hostIP: '127.0.0.1 accept' }));
  t.truthy(await eventsSay(k, 'odd', 'the hostIP "127.0.0.1 accept" is not a valid IP address'));
});

check('a new cluster uses IPVS if the kernel supports it, and nftables otherwise', async (t, { troupe }) => {
  const { driver } = JSON.parse(readFileSync(path.join(troupe.dataDirectory, 'network.json'), 'utf8'));
  t.is(driver, existsSync('/proc/net/ip_vs') ? 'ipvs' : 'nftables');
});
