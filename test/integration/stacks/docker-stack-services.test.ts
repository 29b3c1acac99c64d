/** Real containers of a stack behave as under Docker. */
import { networkInterfaces } from 'node:os';
import test from 'ava';
import { once } from 'node:events';
import { createServer } from 'node:net';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../node-agent/containers/docker/local-image.js';
import { onCluster, type OnCluster } from '../../harness/cluster/on-cluster.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';
import { until } from '../../harness/deadlines.js';
import { startImageRegistry } from '../../harness/servers/start-image-registry.js';

const check: OnCluster =
  process.geteuid?.() === 0
    ? await onCluster({ runtime: 'docker' })
    : (title) => test.skip(`${title} (skipped: needs root)`, () => {});

const image = 'troupe/test-stack-services:1';
const WAIT_MS = 60_000;
const idle = { image, init: true, command: 'sleep 9999' };
const RESOLVE = `ping -c 1 -W 1 api | head -1 | tr '()' :: | cut -d: -f2`;
/** It binds to its own name, on a port that the file does not declare. */
const anApi = (version: string) => ({
  ...idle,
  command: ['sh', '-c', `echo ${version} > /v; exec httpd -f -h / -p $$(${RESOLVE}):81`],
});

check(
  'an address that was resolved once outlasts every replacement, and keeps networks apart',
  async (t, { troupe }) => {
    await buildBusyboxImage(new Docker(), image);
    const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('stable')];
    const deploy = (api: object) =>
      stack.deploy('stable', {
        services: { api, proxy: idle, stranger: { ...idle, networks: ['other'] } },
        networks: { other: {} },
      });
    const run = async (script: string, from = 'proxy') =>
      (await k.ok(['exec', `deployment/${from}`, '--', 'sh', '-c', `${script}; true`])).trim();
    await deploy(anApi('1'));
    const address = await run(RESOLVE);
    const get = (from?: string) => run(`timeout 2 wget -qO- http://${address}:81/v`, from);
    const serves = (version: string) =>
      until(
        () => get().catch(() => ''),
        (text) => text === version,
        WAIT_MS,
      );
    await serves('1');
    t.is(await get('stranger'), '');
    await deploy(anApi('2'));
    await serves('2');
    await deploy({ ...anApi('3'), deploy: { update_config: { order: 'start-first' } } });
    await serves('3');
    await k.ok('delete pods -l stack.troupe.dev/service=api');
    await serves('3');
    await deploy({ ...anApi('4'), scale: 0 });
    await troupe.restartGateway();
    await deploy({ ...idle, command: ['sh', '-c', 'hostname > /v; exec httpd -f -h / -p 81'], scale: 2 });
    const seen = new Set<string>(['']);
    await until(
      async () => seen.add(await get()),
      ({ size }) => size === 3,
      WAIT_MS,
    );
  },
);

check("a container has Docker's mounts, variables and published ports", async (t, { troupe }) => {
  await buildBusyboxImage(new Docker(), image);
  const k = troupe.kubectl.in('small');
  const api = { ...anApi('1'), ports: ['[::1]::81'], tmpfs: ['/plain'], volumes: ['data:/new'] };
  const tools = { ...idle, tmpfs: ['/plain:exec'] };
  await new StackCli(troupe.kubeconfig).deploy('small', { services: { api, tools }, volumes: { data: {} } });
  t.regex(await k.ok('exec deployment/api -- grep /plain /proc/mounts'), /nosuid,nodev,noexec/);
  t.regex(await k.ok('exec deployment/tools -- grep /plain /proc/mounts'), /nosuid,nodev,(?!noexec)/);
  t.regex(await k.ok('exec deployment/api -- ls -ld /new'), /^drwxr-xr-x/);
  t.notRegex(await k.ok('exec deployment/api -- env'), /KUBERNETES/);
  if (!networkInterfaces()['lo']?.some(({ address }) => address === '::1')) return t.log('this machine has no ::1');
  const { hostPort } = (await k.get('deployment api')).spec.template.spec.containers[0].ports[0];
  await until(
    () =>
      fetch(`http://[::1]:${hostPort}/v`).then(
        (response) => response.text(),
        () => '',
      ),
    (text) => text === '1\n',
  );
});

check("an image that exists only for the service's platform is pulled, also for an update", async (t, { troupe }) => {
  const registry = await startImageRegistry(await freePort());
  t.teardown(() => registry.stop());
  const platform = process.arch === 'arm64' ? 'linux/amd64' : 'linux/arm64';
  // The command cannot use the engine, so the node makes every pull.
  const stack = new StackCli(troupe.kubeconfig, undefined, { DOCKER_HOST: `unix://${troupe.dataDirectory}/none.sock` });
  for (const name of ['foreign-a-0', 'foreign-b-0']) {
    const db = { image: `${registry.host}/${name}`, platform, init: true, command: '/busybox sleep 9999' };
    t.regex(await stack.deploy('foreign', { services: { db } }), /^Stack foreign is ready/m);
  }
});

check('a published port answers on 127.0.0.1 with two replicas, then with one, and is freed', async (t, { troupe }) => {
  await buildBusyboxImage(new Docker(), image);
  const [stack, port] = [new StackCli(troupe.kubeconfig), await freePort()];
  const answers = (wanted: string) =>
    until(
      () =>
        fetch(`http://127.0.0.1:${port}/v`, { signal: AbortSignal.timeout(2_000) }).then(
          (response) => response.text(),
          () => '',
        ),
      (text) => text === wanted,
    );
  for (const scale of [2, 1]) {
    const command = ['sh', '-c', `echo ${scale} > /v; exec httpd -f -h / -p 81`];
    await stack.deploy('local', { services: { api: { ...idle, command, ports: [`${port}:81`], scale } } });
    t.is(await answers(`${scale}\n`), `${scale}\n`);
  }
  await stack.ok('rm local');
  await answers('');
});

check('a port that is published in another way is refused before anything changes', async (t, { troupe }) => {
  await buildBusyboxImage(new Docker(), image);
  const [stack, port] = [new StackCli(troupe.kubeconfig), await freePort()];
  const deploy = (name: string, scale: number) =>
    stack.deploy(name, { services: { api: { ...idle, ports: [`${port}:81`], scale } } });
  const holders = { 1: 'service api of stack first', 2: 'Service first/api-published' };
  for (const scale of [1, 2] as const) {
    await deploy('first', scale);
    const message = new RegExp(`port ${port}/TCP of service api is already in use by ${holders[scale]}`);
    await t.throwsAsync(deploy('second', 3 - scale), { message });
  }
  await stack.ok('rm first');
  // Another cluster serves its published ports in this way.
  const server = createServer((socket) => socket.destroy());
  await until(
    () => once(server.listen(port, '127.0.0.1'), 'listening').then(Boolean, () => false),
    (isListening) => isListening,
  );
  t.teardown(() => void server.close());
  await t.throwsAsync(deploy('second', 2), { message: /already in use by another cluster or program/ });
  t.notRegex((await stack.ok('ls')).stdout, /second/);
});
