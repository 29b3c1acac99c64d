/**
 * How `troupe host`, `gateway` and `node` handle servers that they cannot use: they exit with one line that gives the
 * cause and the fix, or wait if the problem may be temporary.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { type RoleName, RoleProcess, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { freePort, NatsServer, type NatsServerOptions } from '../../harness/cluster/nats-server.js';
import { RedisServer, type RedisServerOptions } from '../../harness/cluster/redis-server.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';
import { writeStanding } from '../../../server/node/standing-file.js';

const kubectl = findKubectl();
const why = whyNoCluster() ?? (kubectl.binary === undefined ? kubectl.why : undefined);
const real = why === undefined ? test : (title: string) => test.skip(`${title} (${why})`, () => {});

interface Place {
  readonly folder: string;
  /** Writes the text to a new file and returns its path. */
  file(text: string): string;
  nats(options?: NatsServerOptions): Promise<NatsServer>;
  redis(options?: RedisServerOptions): Promise<RedisServer>;
  start(role: RoleName, ...flags: readonly string[]): RoleProcess;
  /** Starts a process that must fail, and returns its error line. */
  refused(role: RoleName, ...flags: readonly string[]): Promise<string>;
}

function placeOf(t: ExecutionContext): Place {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-refusals-'));
  const ends: (() => unknown)[] = [() => rmSync(folder, { recursive: true, force: true })];
  t.teardown(async () => {
    for (const end of ends.toReversed()) await end();
  });
  let count = 0;
  const start = (role: RoleName, ...flags: readonly string[]) => {
    const one = new RoleProcess(role, path.join(folder, `${role}-${++count}`), flags);
    ends.push(() => one.stop('SIGKILL'));
    return one;
  };
  return {
    folder,
    start,
    file(text) {
      const name = path.join(folder, `file-${++count}`);
      writeFileSync(name, text, { mode: 0o600 });
      return name;
    },
    async nats(options) {
      const server = await NatsServer.start(options);
      ends.push(() => server.remove());
      return server;
    },
    async redis(options) {
      const server = await RedisServer.start(options);
      ends.push(() => server.end());
      return server;
    },
    async refused(role, ...flags) {
      const one = start(role, ...flags);
      const [, line] = await one.prints(/^(troupe: .*)\n/m);
      t.is(await one.ended(), 1, 'the process exits with code 1');
      t.is(one.output, `${line}\n`, 'the process prints only one line');
      t.notRegex(one.output + one.log(), /s3cret/);
      return line!;
    },
  };
}

const nowhere = ['--bus', 'nats://127.0.0.1:1', '--store', 'redis://127.0.0.1:1'];
/** On a busy machine, a process can take longer to authenticate than NATS allows by default. */
const password = 'authorization { timeout: 60, users: [ { user: troupe, password: "right" } ] }';

real('invalid settings are rejected before any connection is attempted', async (t) => {
  const place = placeOf(t);
  const said = await Promise.all([
    place.refused('host', '--bus', 'nats://troupe:s3cret@h:4222', '--store', 'redis://h'),
    place.refused('gateway', '--bus', 'nats://127.0.0.1:1', '--store', 'redis://:s3cret@h'),
    place.refused('node', '--bus', 'what is this', '--runtime', 'simulated'),
    place.refused('node', '--bus', 'http://127.0.0.1', '--runtime', 'simulated'),
    place.refused('host', '--bus', 'nats://troupe@h:4222', '--store', 'redis://h'),
    place.refused('host', ...nowhere, '--bus-password-file', '/nowhere/at/all'),
    place.refused('host', ...nowhere, '--bus-nkey-file', place.file('s3cret')),
    place.refused('host', ...nowhere, '--cluster', 'a.b'),
    place.refused('node', '--bus', 'nats://127.0.0.1:1', '--runtime', 'simulated', '--name', 'a_b'),
  ]);
  t.deepEqual(
    said.map((line) => line.replaceAll(place.folder, '')),
    [
      'troupe: a password in --bus is visible to every user of this machine: keep only the user name in the URL, and pass the password with --bus-password-file',
      'troupe: a password in --store is visible to every user of this machine: keep only the user name in the URL, and pass the password with --store-password-file',
      'troupe: --bus "what is this" is not a valid URL, such as nats://127.0.0.1:4222',
      'troupe: "http://127.0.0.1" is not a valid NATS URL: use nats://HOST:PORT, tls://HOST:PORT or wss://HOST:PORT',
      'troupe: no password for user troupe: use --bus-password-file or set TROUPE_BUS_PASSWORD',
      "troupe: failed to read /nowhere/at/all: ENOENT: no such file or directory, open '/nowhere/at/all'",
      'troupe: --bus-nkey-file does not contain a NATS user seed (SU…); generate one with `troupe permissions`',
      'troupe: --cluster "a.b" is not a valid name: use at most 63 lowercase letters, digits and dashes',
      'troupe: "a_b-1" is not a valid node name: use at most 63 lowercase letters, digits, dashes and dots in --name',
    ],
  );
});

real('a process waits for unavailable servers, and names each one meanwhile', async (t) => {
  const place = placeOf(t);
  const [natsPort, redisPort] = [await freePort(), await freePort()];
  const host = place.start(
    'host',
    '--bus',
    `nats://127.0.0.1:${natsPort}`,
    '--store',
    `redis://127.0.0.1:${redisPort}`,
  );
  await host.prints(
    new RegExp(
      `^Waiting: failed to connect to NATS at 127.0.0.1:${natsPort} .*start it, or check the host and port$`,
      'm',
    ),
  );
  const nats = await place.nats({ port: natsPort });
  await host.prints(new RegExp(`^Waiting: .*127.0.0.1:${redisPort} .*refused the connection`, 'm'));
  const redis = await place.redis();
  const gateway = place.start('gateway', '--bus', nats.url, '--store', redis.url, '--api', '127.0.0.1:0');
  await gateway.prints(/^Waiting: .* has no cluster named troupe yet: start a host, or check --cluster$/m);
  place.start('host', '--bus', nats.url, '--store', redis.url);
  await t.notThrowsAsync(gateway.prints(/kubeconfig +\S+/));
});

real('a node without a host reports what it waits for, and becomes ready once there is one', async (t) => {
  const place = placeOf(t);
  const [nats, redis] = await Promise.all([place.nats(), place.redis()]);
  const node = place.start('node', '--bus', nats.url, '--runtime', 'simulated', '--nodes', '3');
  await node.prints(/^Waiting: .*: no host is responding$/m);
  place.start('host', '--bus', nats.url, '--store', redis.url);
  await node.prints(/ ready after/);
  t.is(node.output.match(/Waiting/g)!.length, 1, 'the message is printed once');
});

real('a NATS that rejects the password or key, or has a small max_payload, is reported with the fix', async (t) => {
  const place = placeOf(t);
  const guarded = await place.nats({ config: password });
  const tiny = await place.nats({ config: 'max_payload: 4096' });
  const address = `127.0.0.1:${guarded.port}`;
  const store = ['--store', 'redis://127.0.0.1:1'];
  const refusal = `troupe: NATS at ${address} rejected the credentials: check the user and the password, token or key`;
  const wrong = ['--bus', `nats://troupe@${address}`, '--bus-password-file', place.file('s3cret')];
  const said = await Promise.all([
    place.refused('host', ...wrong, ...store),
    place.refused('node', ...wrong, '--runtime', 'simulated'),
    place.refused('gateway', '--bus', guarded.url, ...store),
    place.refused('host', '--bus', tiny.url, ...store),
  ]);
  t.deepEqual(said, [
    refusal,
    refusal,
    refusal,
    `troupe: NATS at 127.0.0.1:${tiny.port} limits messages to 4096 bytes: increase max_payload to at least 65536 (the default is 1MB)`,
  ]);
});

real(
  'a Redis that rejects the password, may evict, is a replica, flushes late or is no Redis is reported with the fix',
  async (t) => {
    const place = placeOf(t);
    const nats = await place.nats();
    const [guarded, lru, master, lazy] = await Promise.all([
      place.redis({ password: 'right' }),
      place.redis({ settings: { 'maxmemory-policy': 'allkeys-lru' } }),
      place.redis(),
      place.redis({ appendFsync: 'everysec' }),
    ]);
    const replica = await place.redis({ replicaOf: master });
    const host = (url: string, ...flags: readonly string[]) =>
      place.refused('host', '--bus', nats.url, '--store', url, ...flags);
    const said = await Promise.all([
      host(`redis://127.0.0.1:${guarded.port}`, '--store-password-file', place.file('s3cret')),
      host(`redis://127.0.0.1:${guarded.port}`),
      host(`redis://127.0.0.1:${lru.port}`),
      host(`redis://127.0.0.1:${replica.port}`),
      host(`redis://127.0.0.1:${lazy.port}`),
      host(nats.url),
    ]);
    const expected = [
      /rejected the user or the password/,
      /rejected the user or the password/,
      /maxmemory-policy allkeys-lru may evict objects silently: set `maxmemory-policy noeviction`/,
      /read-only replica: specify the primary, or promote this replica/,
      /durability fsync requires `appendfsync always`, but it is everysec: change it, or use another durability/,
      /not a Redis address: use redis:\/\/host:6379/,
    ];
    for (const [i, pattern] of expected.entries()) t.regex(said[i]!, pattern);
  },
);

real('a Redis with TLS is verified against the specified CA only', async (t) => {
  const place = placeOf(t);
  const { certificatePem, keyPem, caPem } = await tlsFiles();
  const port = await freePort();
  const settings = {
    'tls-port': String(port),
    'tls-cert-file': place.file(certificatePem),
    'tls-key-file': place.file(keyPem),
    'tls-ca-cert-file': place.file(caPem),
    'tls-auth-clients': 'no',
  };
  const [nats] = await Promise.all([place.nats(), place.redis({ settings })]);
  const servers = ['--bus', nats.url, '--store', `rediss://127.0.0.1:${port}`];
  t.regex(
    await place.refused('host', ...servers),
    /failed to verify the certificate .*: specify its CA with --store-ca-file$/,
  );
  const host = place.start('host', ...servers, '--store-ca-file', settings['tls-ca-cert-file']);
  await t.notThrowsAsync(host.prints(/ ready after/));
});

real('two clusters that share a NATS and a Redis are isolated from each other', async (t) => {
  const place = placeOf(t);
  const [nats, redis] = await Promise.all([place.nats(), place.redis()]);
  const start = async (cluster: string) => {
    const flags = ['--cluster', cluster, '--name', 'same', '--bus', nats.url];
    const store = ['--store', redis.url];
    place.start('host', ...flags, ...store);
    const gateway = place.start('gateway', ...flags, ...store, '--api', '127.0.0.1:0');
    const node = place.start('node', ...flags, '--runtime', 'simulated', '--nodes', cluster === 'red' ? '2' : '1');
    await Promise.all([gateway.prints(/kubeconfig +\S+/), node.prints(/ ready after/)]);
    return new KubectlSession(path.join(gateway.dataDirectory, 'admin.kubeconfig')).in('default');
  };
  const [red, blue] = await Promise.all([start('red'), start('blue')]);
  await red.ok('create configmap settings --from-literal=colour=red');
  await blue.ok('create configmap settings --from-literal=colour=blue');
  t.is(await red.ok('get configmap settings -o jsonpath={.data.colour}'), 'red');
  t.is(await blue.ok('get configmap settings -o jsonpath={.data.colour}'), 'blue');
  t.is((await red.get('nodes')).items.length, 2);
  t.is((await blue.get('nodes')).items.length, 1);
  const cross = await new KubectlSession(blue.kubeconfig).run([
    '--server',
    await red.ok('config view -o jsonpath={.clusters[0].cluster.server}'),
    'get',
    'nodes',
  ]);
  t.not(cross.code, 0, 'the credentials of one cluster are rejected by the other');
});

real('an agent that has run before outlasts refused credentials, until it is revoked', async (t) => {
  const place = placeOf(t);
  const flags = ['--bus', (await place.nats({ config: password })).url, '--runtime', 'simulated'];
  const data = path.join(place.folder, 'node-1');
  mkdirSync(data);
  writeFileSync(path.join(data, 'agent.json'), '{}');
  const node = place.start('node', ...flags);
  t.is((await node.prints(/^(\w+): NATS at \S+ rejected the credentials/m))[1], 'Waiting');
  writeStanding(data, 'Revoked');
  t.is(await node.ended(), 1);
  writeStanding(path.join(place.folder, 'node-2'), 'Revoked');
  t.regex(await place.refused('node', ...flags), /was removed from its cluster/);
});
