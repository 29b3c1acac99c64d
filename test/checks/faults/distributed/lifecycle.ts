/** A user of Docker Desktop, who has neither NATS nor Redis, grows, breaks, restarts and removes a distributed cluster. */
import assert from 'node:assert/strict';
import type { Node, Pod } from '../../../../schemas/meta/object.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { eventually, until } from '../../../harness/deadlines.js';
import { tracesOn } from '../../../harness/platforms/engine-traces.js';
import type { Platform } from '../../../harness/platforms/platform.js';
import { startUserMachine, type User, type UserMachine } from '../../../harness/platforms/user-machine.js';
import { checkEngineClient, offerReservedPorts, offerUsedPort, purgeCopy } from './surroundings.js';
import { apply, listProcesses, readItems, runShell, WEB_URL, webApplication } from './user-steps.js';

const WAIT_MS = 120_000;
const HIDE_SERVERS =
  'for file in /usr/*bin/nats-server /usr/*bin/redis-server /usr/local/*bin/*-server; do [ ! -f $file ] || mount --bind /dev/null $file; done';

interface Status {
  readonly process: number;
  readonly distributed: { readonly parts: readonly { name: string; state: string; restarts: number }[] };
}

export const platform: Platform = {
  summary: 'an engine on another machine, which also runs NATS and Redis',
  async run(context) {
    const { progress } = context;
    const machine = await startUserMachine(context, 'desktop');
    const { user } = machine;
    assert.deepEqual(await runShell(machine.root, HIDE_SERVERS), { code: 0, output: '' });
    const before = await tracesOn(machine);
    await progress.step('Starting the cluster', async () => {
      assert.match(await user.troupe('up', '--hosts', '2', '--nodes', '3', '--detach'), /image troupe\/servers/);
      await apply(user, webApplication(3));
      await untilAllAnswer(user, 3);
      await checkEngineClient(user);
    });
    await progress.step("A pod reaches the endpoint of the API's Service", () => dialApiEndpoint(user));
    await progress.step('A node port that another program uses', () => offerUsedPort(user));
    await progress.step('Purging a copy of the data directory', () => purgeCopy(machine));
    await progress.step('Killing each kind of process', () => killProcesses(user));
    await progress.step("A Service that wants the gateway's ports", () => offerReservedPorts(user));
    await progress.step("Searching the hosts' logs and Events", async () => {
      await until(
        () => user.troupe('logs', '--system', '--grep', 'starting host'),
        (text) => text.includes('starting host'),
        WAIT_MS,
      );
      assert.match(await user.troupe('logs', '--events'), /Scheduled/);
    });
    await progress.step('Cutting off a node', () => cutOffNode(user));
    await progress.step('Powering off a node with a volume', () => powerOffNode(machine));
    await progress.step('Removing that node', () => removeNode(machine));
    await progress.step('A deleted Node returns with another pod CIDR', () => deleteNodeObject(user));
    await progress.step('A node loses its network container', () => loseNetwork(machine));
    await progress.step('A site reboots while it is cut off', () => rebootOffline(user));
    await progress.step('A restart and SIGKILL keep the pods', () => keepPods(machine));
    await progress.step('troupe down keeps the data', async () => {
      await user.troupe('down');
      assert.deepEqual(await machine.docker.listContainers({ all: true }), []);
      assert.match(await user.troupe('up', '--detach'), /2 hosts, a gateway and 2 nodes/);
      await untilAllAnswer(user, 3);
    });
    await progress.step('troupe down --purge after SIGKILL, while a node is off', async () => {
      await user.troupe('chaos', 'power-off', 'node/node-1', '--for', '5m');
      await killSupervisor(machine);
      await user.troupe('down', '--purge');
      assert.deepEqual(await tracesOn(machine), before);
    });
    await progress.step('troupe test-cluster', async () => {
      const flags = ['--hosts', '2', '--nodes', '2', '--runtime', 'docker'];
      const troupe = user.command().slice(-2);
      assert.match(
        await user.troupe('test-cluster', ...flags, ...troupe, 'k', 'get', 'nodes'),
        /node-1 +Ready[^]*node-2 +Ready/,
      );
      assert.deepEqual(await listProcesses(machine.root), []);
      assert.deepEqual(await tracesOn(machine), before);
    });
  },
};

const readStatus = async (user: User): Promise<Status> => JSON.parse(await user.troupe('status', '-o', 'json'))[0];

const readPods = async (user: User): Promise<Pod[]> => readItems<Pod>(user, 'pods', '-l', 'app=web');

/** Each pod answers with its name, and they are on different nodes. */
async function untilAllAnswer(user: User, count: number): Promise<void> {
  const answers = new Set<string>();
  const collect = async (): Promise<number> => {
    const page = await user.request(WEB_URL);
    if (page.startsWith('web-')) answers.add(page);
    return answers.size;
  };
  await until(collect, (size) => size >= count, WAIT_MS);
}

async function dialApiEndpoint(user: User): Promise<void> {
  const [pod] = await readPods(user);
  const { endpoints, ports } = JSON.parse(await user.troupe('k', 'get', 'endpointslice', 'kubernetes', '-o', 'json'));
  assert.deepEqual(endpoints, [{ addresses: ['10.96.0.1'], conditions: { ready: true } }]);
  const endpoint = `${endpoints[0]!.addresses[0]} ${ports[0].port}`;
  // The gateway closes a connection that does not begin with TLS. Without a route, the command would time out.
  await user.troupe('k', 'exec', pod!.metadata.name, '--', 'sh', '-c', `echo plain text | timeout 20 nc ${endpoint}`);
}

const configMap = (name: string): object => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });

async function killProcesses(user: User): Promise<void> {
  const targets = {
    nats: 'nats',
    redis: 'redis',
    gateway: 'gateway-1',
    'host/host-1': 'host-1',
    'agent/node-1': 'node-1',
  };
  for (const [target, name] of Object.entries(targets)) {
    await eventually(() => apply(user, configMap(`before-${name}`)), { withinMs: WAIT_MS });
    await until(
      () => user.troupe('chaos', 'kill', target).catch(String),
      (text) => text.includes('killed'),
      WAIT_MS,
    );
    const isBack = ({ distributed }: Status): boolean =>
      distributed.parts.some((part) => part.name === name && part.state === 'running' && part.restarts > 0);
    await until(() => readStatus(user), isBack, WAIT_MS);
    await eventually(() => apply(user, configMap(`after-${name}`)), { withinMs: WAIT_MS });
    await user.troupe('k', 'get', 'configmap', `before-${name}`);
  }
  const restarts = (await readPods(user)).map(({ status }) => status?.containerStatuses?.[0]?.restartCount);
  assert.deepEqual(restarts, [0, 0, 0]);
}

async function cutOffNode(user: User): Promise<void> {
  const pods = await readPods(user);
  const target = pods.find(({ spec }) => spec.nodeName === 'node-2')!;
  const client = pods.find(({ spec }) => spec.nodeName !== 'node-2')!;
  const url = `http://${target.status?.podIP}:8080/`;
  const request = (): Promise<string> =>
    user.troupe('k', 'exec', client.metadata.name, '--', 'timeout', '2', 'wget', '-qO-', url).catch(() => 'no answer');
  assert.equal((await request()).trim(), target.metadata.name);
  await user.troupe('chaos', 'cut-off', 'node/node-2', '--for', '5m');
  assert.equal(await request(), 'no answer');
  await assert.rejects(user.troupe('chaos', 'kill', 'actor/node-agent/node-2'), /cannot kill/);
  await assert.rejects(user.troupe('cluster', 'remove', 'node', 'node-2'), /has a fault/);
  await user.troupe('chaos', 'calm');
  await until(request, (page) => page.trim() === target.metadata.name, WAIT_MS);
}

async function powerOffNode({ user, docker }: UserMachine): Promise<void> {
  const readData = (): Promise<string> => user.troupe('k', 'exec', 'db', '--', 'cat', '/data/starts').catch(String);
  await apply(user, databaseOn('node-3'));
  await until(readData, (text) => text === 'start\n', WAIT_MS);
  await user.troupe('chaos', 'power-off', 'node/node-3', '--for', '10s');
  assert.deepEqual(await docker.listContainers({ filters: { label: ['io.troupe.node=node-3'] } }), []);
  // A prune spares only the volumes of running containers.
  for (const { Name } of (await docker.listVolumes({ filters: { label: ['io.troupe.node-of'] } })).Volumes)
    assert.notDeepEqual(await docker.listContainers({ filters: { volume: [Name] } }), []);
  await until(readData, (text) => text === 'start\n'.repeat(2), WAIT_MS);
  await user.troupe('chaos', 'power-off', 'node/node-3', '--for', '5s');
  await until(readData, (text) => text === 'start\n'.repeat(3), WAIT_MS);
  const readRestarts = async (): Promise<number | undefined> =>
    (JSON.parse(await user.troupe('k', 'get', 'pod', 'db', '-o', 'json')) as Pod).status?.containerStatuses?.[0]
      ?.restartCount;
  await until(readRestarts, (count) => count === 2, WAIT_MS);
  assert.doesNotMatch(await user.troupe('problems').catch(String), /crash/i);
}

function databaseOn(node: string): object {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const command = ['sh', '-c', 'trap exit TERM; echo start >> /data/starts; sync; sleep 3600 & wait'];
  const spec = {
    nodeSelector: { 'kubernetes.io/hostname': node },
    containers: [{ name: 'db', image: TEST_IMAGE, command, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  };
  const items = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: claim },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db' }, spec },
  ];
  return { apiVersion: 'v1', kind: 'List', items };
}

async function removeNode({ user, docker }: UserMachine): Promise<void> {
  const countVolumes = async (): Promise<number> => (await docker.listVolumes()).Volumes.length;
  const volumes = await countVolumes();
  assert.match(await user.troupe('down', '--purge', '--dry-run'), /Claims: default\/data\./);
  await assert.rejects(user.troupe('cluster', 'remove', 'node', 'node-3'), /default\/data.*nothing was changed/);
  await user.troupe('k', 'delete', 'pod/db', 'pvc/data');
  await until(
    () => readItems(user, 'pv'),
    (left) => left.length === 0,
    WAIT_MS,
  );
  await assert.rejects(user.troupe('cluster', 'remove', 'node', 'node-3'), /default\/data, which could still be undel/);
  await apply(user, databaseOn('node-3'));
  await until(
    () => readItems(user, 'pv'),
    (created) => created.length === 1,
    WAIT_MS,
  );
  assert.match(await user.troupe('cluster', 'remove', 'node', 'node-3', '--yes'), /node\/node-3 removed/);
  assert.equal(await countVolumes(), volumes - 1);
  assert.doesNotMatch(await user.troupe('k', 'get', 'nodes'), /node-3/);
  assert.deepEqual(await readItems(user, 'pvc,pv'), []);
  await untilAllAnswer(user, 3);
}

/** Another Node takes its range while it is cut off. */
async function deleteNodeObject(user: User): Promise<void> {
  const readRange = async (): Promise<string | undefined> =>
    (await readItems<Node>(user, 'nodes')).find(({ metadata }) => metadata.name === 'node-2')?.spec?.podCIDR;
  const podCIDR = await readRange();
  await user.troupe('chaos', 'cut-off', 'node/node-2', '--for', '5m');
  await user.troupe('k', 'delete', 'node', 'node-2');
  await apply(user, {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'other' },
    spec: { podCIDR, unschedulable: true },
  });
  await user.troupe('chaos', 'calm');
  await until(readRange, (range) => range !== undefined && range !== podCIDR, WAIT_MS);
  await user.troupe('k', 'delete', 'node', 'other');
  await untilAllAnswer(user, 3);
}

async function loseNetwork({ user, docker }: UserMachine): Promise<void> {
  const [holder] = await docker.listContainers({ filters: { name: ['-2-network$'] } });
  await docker.getContainer(holder!.Id).remove({ force: true });
  await until(
    () => docker.listContainers({ filters: { name: ['-2-network$'] } }),
    ({ length }) => length === 1,
    WAIT_MS,
  );
  await untilAllAnswer(user, 3);
}

async function rebootOffline(user: User): Promise<void> {
  const readTill = (): Promise<string> => user.request('http://127.0.0.1:8081/');
  const command = ['sh', '-c', 'trap exit TERM; echo open > /tmp/index.html; httpd -f -p 8080 -h /tmp & wait'];
  const container = { name: 'till', image: TEST_IMAGE, command, ports: [{ containerPort: 8080, hostPort: 8081 }] };
  const spec = { nodeSelector: { 'troupe.dev/site': 'shop' }, containers: [container] };
  await user.troupe('cluster', 'add', 'node', '--site', 'shop');
  await apply(user, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'till' }, spec });
  await until(readTill, (page) => page === 'open\n', WAIT_MS);
  await user.troupe('chaos', 'cut-off', 'site/shop', '--for', '10m');
  await user.troupe('chaos', 'power-off', 'node/node-4', '--for', '5s');
  assert.notEqual(await readTill(), 'open\n');
  await until(readTill, (page) => page === 'open\n', WAIT_MS);
  assert.match(await user.troupe('status'), /^node-4 +running +1 +shop +cut-off site/m);
  await user.troupe('chaos', 'calm');
  await user.troupe('cluster', 'remove', 'node', 'node-4', '--yes');
}

async function keepPods(machine: UserMachine): Promise<void> {
  const { user, docker } = machine;
  const listIds = async (): Promise<string[]> =>
    (await docker.listContainers({ filters: { label: ['io.kubernetes.container.name=web'] } }))
      .map(({ Id }) => Id)
      .sort();
  const ids = await until(listIds, ({ length }) => length === 3, WAIT_MS);
  await user.troupe('restart');
  await killSupervisor(machine);
  await user.troupe('up', '--detach');
  await untilAllAnswer(user, 3);
  assert.deepEqual(await listIds(), ids);
}

/** Returns once none of its processes is left, on either machine. */
async function killSupervisor({ user, root, onEngineMachine }: UserMachine): Promise<void> {
  await user.signal('KILL', (await readStatus(user)).process);
  await until(
    () => listProcesses(root),
    ({ length }) => length === 0,
    WAIT_MS,
  );
  const inEngine =
    "grep -las -e 'distributed-agen[t]' -e 'nats-serve[r]' -e 'redis-serve[r]' /proc/[0-9]*/cmdline || :";
  await until(
    () => onEngineMachine(inEngine),
    (found) => found === '',
    WAIT_MS,
  );
}
