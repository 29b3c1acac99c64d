/** `troupe up --hosts` with simulated nodes. The check `distributed` uses real ones. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import test from 'ava';
import { readStatus } from '../../../fleet/distributed/status-file.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { distributedPath } from '../../../server/distributed/layout.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { TestClusterRun } from '../../harness/cluster/test-cluster-run.js';
import { newDataDirectory, runTroupe, startTroupe, troupeEntryPoint } from '../../harness/cluster/troupe-process.js';
import { eventually, until } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { skipIf } from '../../harness/skip-if.js';

/** The first byte of a TLS connection. */
const TLS_HANDSHAKE = 0x16;
const servers = [findServer('nats-server'), findServer('redis-server')];
const withServers = skipIf(servers.find((server) => server.binary === undefined)?.why, test.serial);
const env = { PATH: [...servers.map(({ binary = '' }) => path.dirname(binary)), process.env['PATH']].join(':') };

/** Each part's working directory is in the data directory. */
function processesIn(directory: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(directory);
    } catch {
      return false;
    }
  });
}

withServers(
  'a distributed cluster grows, survives the death of each part and of its supervisor, and shrinks',
  async (t) => {
    const cluster = await startTroupe(t, { nodes: 1, flags: ['--hosts', '1'], as: { env } });
    const data = cluster.dataDirectory;
    const troupe = async (...args: string[]) => (await runTroupe([...args, '--data', data], { env })).stdout;
    const api = rawApi(cluster.kubeconfig);
    const readParts = () => readStatus(data)!.parts;
    const readNodes = async () =>
      (await api('GET', '/api/v1/nodes')).body.items.map(({ metadata }: KubeObject) => [
        metadata.name,
        metadata.labels?.['troupe.dev/site'],
      ]);

    t.is(await troupe('cluster', 'add', 'host'), 'host/host-2 added\n');
    t.is(await troupe('cluster', 'add', 'node', '--site', 'shop'), 'node/node-2 added\n');
    t.deepEqual(await readNodes(), [
      ['node-1', undefined],
      ['node-2', 'shop'],
    ]);

    await troupe('chaos', 'cut-off', 'site/shop', '--for', '5m');
    t.regex(await troupe('status'), /^node-2 +running +0 +shop +cut-off site/m);
    await t.throwsAsync(troupe('chaos', 'kill', 'actor/node-agent/node-2'), { message: /cannot kill/ });
    const readProblems = () => troupe('problems').catch(({ stdout }) => stdout);
    await until(readProblems, (text) => /node-2[^]*the node is cut off until[^]*chaos calm/.test(text));
    await troupe('chaos', 'calm');
    await until(readProblems, (text) => !text.includes('chaos'));

    t.is(
      (await api('POST', '/api/v1/namespaces/default/configmaps', JSON.stringify({ metadata: { name: 'kept' } })))
        .status,
      201,
    );
    for (const target of ['redis', 'host/host-1', 'agent/node-1', 'nats']) await troupe('chaos', 'kill', target);
    const countRestarted = async () =>
      readParts().filter(({ state, restarts }) => state === 'running' && restarts > 0).length;
    await until(countRestarted, (count) => count >= 4);

    await cluster.stop('SIGKILL');
    await until(
      async () => processesIn(data),
      ({ length }) => length === 0,
    );
    const again = await startTroupe(t, { data, asBefore: true, api: '', as: { env } });
    t.regex(again.output, /2 hosts, a gateway and 2 simulated nodes/);
    await eventually(async () => t.is((await api('GET', '/api/v1/namespaces/default/configmaps/kept')).status, 200));

    const copy = newDataDirectory();
    cpSync(data, copy, { recursive: true, filter: (file) => !lstatSync(file).isSocket() });
    await t.throwsAsync(runTroupe(['up', '--data', copy], { env }), {
      message: /is a copy of the distributed cluster/,
    });
    await runTroupe(['down', '--purge', '--yes', '--data', copy], { env });
    t.deepEqual([existsSync(copy), readStatus(data) !== undefined], [false, true]);

    await troupe('cluster', 'remove', 'host', 'host-1');
    await t.throwsAsync(troupe('cluster', 'remove', 'host', 'host-2'), { message: /host-2 is the last host/ });
    await troupe('cluster', 'remove', 'node', 'node-1');
    t.deepEqual(await readNodes(), [['node-2', 'shop']]);
    await t.throwsAsync(troupe('backup', 'save', path.join(data, 'file')), { message: /with --hosts.*has no backups/ });
    await troupe('down', '--purge', '--yes');
    t.deepEqual([existsSync(data), processesIn(data)], [false, []]);
  },
);

withServers('a listener on the port of NATS or Redis gets no credentials while that server is down', async (t) => {
  const cluster = await startTroupe(t, { nodes: 1, flags: ['--hosts', '1'], as: { env } });
  const targets = [
    { name: 'redis', port: /^tls-port (\d+)$/m, greeting: '' },
    {
      name: 'nats',
      port: /^listen: ".*:(\d+)"$/m,
      greeting: 'INFO {"auth_required":true,"nonce":"abc","proto":1,"headers":true}\r\n',
    },
  ];
  for (const { name, port, greeting } of targets) {
    const config = readFileSync(distributedPath(cluster.dataDirectory, name, `${name}.conf`), 'utf8');
    const received: Buffer[] = [];
    let closed = 0;
    const impostor = createServer((socket) => {
      socket.on('error', () => {}).once('close', () => closed++);
      socket.once('data', (data: Buffer) => void (received.push(data) && socket.destroy()));
      socket.write(greeting);
    });
    t.teardown(() => void impostor.close());
    // A frozen supervisor cannot restart the server before the impostor has its port.
    const { pid } = readStatus(cluster.dataDirectory)!;
    process.kill(pid, 'SIGSTOP');
    try {
      for (const server of processesIn(distributedPath(cluster.dataDirectory, name)))
        process.kill(Number(server), 'SIGKILL');
      await eventually(() => once(impostor.listen(Number(port.exec(config)![1]), '127.0.0.1'), 'listening'));
      await until(
        async () => closed,
        (count) => count >= 2,
      );
    } finally {
      impostor.close();
      process.kill(pid, 'SIGCONT');
    }
    t.deepEqual(received.filter(([type]) => type !== TLS_HANDSHAKE).map(String), []);
  }
  const api = rawApi(cluster.kubeconfig);
  const create = () =>
    api('POST', '/api/v1/namespaces/default/configmaps', JSON.stringify({ metadata: { generateName: 'a' } }));
  await until(create, ({ status }) => status === 201);
});

withServers('a start that cannot work gets one line, and leaves nothing', async (t) => {
  const parent = newDataDirectory();
  const taken = createServer().listen(0, '127.0.0.1');
  t.teardown(() => {
    taken.close();
    rmSync(parent, { recursive: true, force: true });
  });
  await once(taken, 'listening');
  const refusals: [string[], RegExp][] = [
    [['--nodes', '500'], /at most 32 nodes/],
    [['--api', `127.0.0.1:${(taken.address() as AddressInfo).port}`], /it is in use; choose another with --api/],
    [['--node-shapes', 'shapes.yaml'], /--node-shapes does not work/],
    [
      ['--detach', '--api', '127.0.0.1:0', '--token-auth-file', 'missing.csv'],
      /gateway-1 did not start: .*missing\.csv/,
    ],
  ];
  for (const [flags, cause] of refusals) {
    const args = ['up', '--hosts', '1', '--runtime', 'simulated', '--data', path.join(parent, 'data'), ...flags];
    const { stderr } = await runTroupe(args, { env }).catch((error) => error);
    t.regex(stderr.replace(/^Starting .*\n( {2}waiting for .*\n)*/, ''), /^troupe: .*\n$/);
    t.regex(stderr, cause);
    t.deepEqual([readdirSync(parent), processesIn(parent)], [[], []]);
  }
});

test.serial('a cluster of one process is not converted', async (t) => {
  const { dataDirectory } = await startTroupe(t);
  await t.throwsAsync(runTroupe(['up', '--hosts', '3', '--data', dataDirectory]), {
    message: /was created without --hosts/,
  });
});

withServers('test-cluster --hosts gives the command a distributed cluster, and removes it', async (t) => {
  const run = new TestClusterRun(t, ['--hosts', '1', process.execPath, troupeEntryPoint, 'cluster', 'add', 'node'], {
    env,
  });
  const { ending, stdout, stderr } = await run.ended;
  t.deepEqual([ending, stdout], [0, 'node/node-2 added\n'], stderr);
  t.deepEqual([readdirSync(run.temporary), processesIn(run.temporary)], [[], []]);
});

withServers(
  'a replaced store key is restored, and a cluster whose Redis has lost its data does not start',
  async (t) => {
    const cluster = await startTroupe(t, { nodes: 1, flags: ['--hosts', '1'], as: { env } });
    const data = cluster.dataDirectory;
    const keyFile = path.join(data, 'store.key');
    const key = readFileSync(keyFile, 'utf8');
    const replaceKey = (): void => writeFileSync(keyFile, Buffer.alloc(32, 9).toString('base64'));
    replaceKey();
    await eventually(() => assert.equal(readFileSync(keyFile, 'utf8'), key));
    await runTroupe(['backup', 'snapshot', '--data', data], { env });
    await cluster.stop();

    replaceKey();
    await (await startTroupe(t, { data, asBefore: true, api: '', as: { env } })).stop();
    t.is(readFileSync(keyFile, 'utf8'), key);

    rmSync(distributedPath(data, 'redis'), { recursive: true });
    for (let starts = 0; starts < 2; starts++)
      await t.throwsAsync(runTroupe(['up', '--data', data], { env }), {
        message: /lost its store.* restore \S+1-regular/,
      });
  },
);
