/** What a cluster of `troupe up` keeps across a start, `troupe restart` and `troupe settings`. */
import { once } from 'node:events';
import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hasLifetime, isKept } from '../../../cli/flags/up/flag-lifetimes.js';
import { createUpParser } from '../../../cli/flags/up/flag-values.js';
import { valueOf } from '../../../schemas/meta/quantity.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { freePort, NatsServer } from '../../harness/cluster/nats-server.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { RedisServer } from '../../harness/cluster/redis-server.js';
import { newDataDirectory, runTroupe } from '../../harness/cluster/troupe-process.js';
import { deadlineFor } from '../../harness/deadlines.js';
import { skipIf } from '../../harness/skip-if.js';
import {
  embeddedSamples,
  SAMPLE_TOKEN,
  type SamplePlaces,
  type Samples,
  sharedStoreSamples,
} from './up-flag-samples.js';

/** A data directory, and the commands that act on it. */
class Place {
  readonly data = newDataDirectory();

  constructor(t: ExecutionContext) {
    t.teardown(async () => {
      if (runningCluster(this.data)) await this.run('down');
      rmSync(this.data, { recursive: true, force: true });
    });
  }

  async run(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await runTroupe([...args, '--data', this.data]);
    return stdout + stderr;
  }

  get flags(): Samples {
    return runningCluster(this.data)!.flags!;
  }

  async acceptsToken(): Promise<boolean> {
    const options = { anonymous: true, headers: { authorization: `Bearer ${SAMPLE_TOKEN}` } };
    return (await rawApi(path.join(this.data, 'admin.kubeconfig'))('GET', '/api', undefined, options)).status === 200;
  }

  /** Whether a plugin of `--enable-admission-plugins` acts. */
  async alwaysPulls(): Promise<boolean> {
    const pod = { metadata: { name: 'a', namespace: 'default' }, spec: { containers: [{ name: 'a', image: 'a:1' }] } };
    const api = rawApi(path.join(this.data, 'admin.kubeconfig'));
    const { body } = await api('POST', '/api/v1/namespaces/default/pods?dryRun=All', JSON.stringify(pod));
    return body.spec.containers[0].imagePullPolicy === 'Always';
  }
}

async function samplePlaces(t: ExecutionContext, { data }: Place, bus = '', store = ''): Promise<SamplePlaces> {
  const sink = http.createServer((_, response) => response.end('{}')).listen(0, '127.0.0.1');
  t.teardown(() => sink.close().closeAllConnections());
  await once(sink, 'listening');
  const ports = [await freePort(), await freePort(), await freePort()];
  return { directory: data, sink: `127.0.0.1:${(sink.address() as AddressInfo).port}`, bus, store, ports };
}

/** Starts with the samples, and again without any flag. */
async function assertLifetimes(t: ExecutionContext, place: Place, samples: Samples): Promise<void> {
  const args = Object.entries(samples).map(([flag, value]) => (value === 'true' ? flag : `${flag}=${value}`));
  await place.run('up', '--detach', ...args);
  t.like(place.flags, samples);
  await place.run('down', '--keep-pods');
  const output = await place.run('up', '--detach');
  const [kept, dropped] = [/^Kept settings:.*/m, /^No longer in effect.*/m].map((line) =>
    line.exec(output)![0].split(' '),
  );
  for (const [flag, value] of Object.entries(samples)) {
    t.is(place.flags[flag], isKept(flag) ? value : undefined, flag);
    t.is(kept!.includes(flag), isKept(flag), flag);
    t.is(dropped!.includes(flag), hasLifetime(flag, 'revocable'), flag);
  }
}

test.serial('every setting of `up` has a sample', async (t) => {
  const places = await samplePlaces(t, new Place(t));
  // The platform checks restart a node in a container without its flag, and distributed.test.ts a cluster with hosts.
  const elsewhere = { '--node-container': 'on', '--hosts': '1' };
  const sampled = { ...embeddedSamples(places), ...sharedStoreSamples(places), ...elsewhere };
  const flags = createUpParser().options.map(({ long }) => long!);
  t.deepEqual(
    flags.filter((flag) => !(flag in sampled) && !hasLifetime(flag, 'command', 'alias')),
    [],
  );
});

test.serial('a start without flags keeps each flag, unless it is listed as applying to one start', async (t) => {
  const place = new Place(t);
  const samples = embeddedSamples(await samplePlaces(t, place));
  await assertLifetimes(t, place, samples);
  t.is(runningCluster(place.data)!.url, `https://${samples['--api']}`);
  t.true(await place.alwaysPulls());
  t.false(await place.acceptsToken());
  const { body: node } = await rawApi(path.join(place.data, 'admin.kubeconfig'))('GET', '/api/v1/nodes/node-1');
  const { capacity, allocatable } = node.status;
  t.is(valueOf(capacity.memory) - valueOf(allocatable.memory), valueOf('1Gi') + valueOf('500Mi'));
});

skipIf(whyNoCluster(), test.serial)('the same holds on NATS and Redis', async (t) => {
  const [nats, redis] = await Promise.all([NatsServer.start(), RedisServer.start()]);
  t.teardown(() => Promise.all([nats.remove(), redis.end()]).then(() => {}));
  const place = new Place(t);
  await assertLifetimes(t, place, sharedStoreSamples(await samplePlaces(t, place, nats.url, redis.url)));
});

test.serial('restart repeats the file and the access flags, and settings changes a running cluster', async (t) => {
  const place = new Place(t);
  const places = await samplePlaces(t, place);
  const config = path.join(place.data, 'troupe.yaml');
  writeFileSync(config, 'rebalance: true\ndns: external\n');
  const tokens = `--token-auth-file=${embeddedSamples(places)['--token-auth-file']}`;
  await place.run(
    'up',
    '--detach',
    '--runtime=simulated',
    `--api=127.0.0.1:${places.ports[0]}`,
    '--config',
    config,
    tokens,
  );
  writeFileSync(config, 'rebalance: true\n');
  const { pid } = runningCluster(place.data)!;
  await place.run('restart');
  t.not(runningCluster(place.data)!.pid, pid);
  t.like(place.flags, { '--rebalance': 'true', '--dns': undefined });
  t.true(await place.acceptsToken());
  await t.throwsAsync(place.run('settings', 'unset', 'rebalance'), { message: /troupe\.yaml sets --rebalance: edit/ });
  await t.throwsAsync(place.run('settings', 'set', '--eviction-hard=x<1'), { message: /unsupported eviction signal/ });

  await place.run('settings', 'set', '--enable-admission-plugins', 'AlwaysPullImages');
  t.true(await place.alwaysPulls());
  t.regex(
    await place.run('settings'),
    /^--enable-admission-plugins +AlwaysPullImages +kept$[^]*^--rebalance +true +kept$/m,
  );
  await t.throwsAsync(place.run('settings', 'set', '--api', places.sink), { message: /the change was undone/ });
  t.is(place.flags['--api'], `127.0.0.1:${places.ports[0]}`);

  await place.run('settings', 'unset', 'token-auth-file', 'enable-admission-plugins');
  t.deepEqual([await place.acceptsToken(), await place.alwaysPulls()], [false, false]);
});

test.serial('a start without --config keeps the guards of the file, and refuses without the file', async (t) => {
  const place = new Place(t);
  const config = path.join(place.data, 'troupe.yaml');
  const tokens = embeddedSamples(await samplePlaces(t, place))['--token-auth-file'];
  writeFileSync(config, `enable-admission-plugins: AlwaysPullImages\ntoken-auth-file: ${tokens}\n`);
  await place.run('up', '--detach', '--runtime=simulated', '--api=127.0.0.1:0', '--config', config);
  await place.run('down');
  t.regex(await place.run('up', '--detach'), /^Kept settings:.* --config \S*troupe\.yaml$/m);
  t.deepEqual([await place.alwaysPulls(), await place.acceptsToken()], [true, false]);
  await t.throwsAsync(place.run('settings', 'unset', 'enable-admission-plugins'), { message: /troupe\.yaml sets/ });

  rmSync(config);
  await t.throwsAsync(place.run('restart'), { message: /the cluster keeps running.*does not exist/ });
  await place.run('down');
  await t.throwsAsync(place.run('up', '--detach'), { message: /does not exist.*settings unset config/ });
  await place.run('settings', 'unset', 'config');
  await place.run('up', '--detach');
  t.false(await place.alwaysPulls());
});

test.serial('a restart or a change that could not work leaves the cluster running', async (t) => {
  const place = new Place(t);
  const samples = embeddedSamples(await samplePlaces(t, place));
  const policy = path.join(place.data, 'policy.yaml');
  copyFileSync(samples['--audit-policy']!, policy);
  const log = `--audit-log-path=${samples['--audit-log-path']}`;
  await place.run('up', '--detach', '--runtime=simulated', '--api=127.0.0.1:0', `--audit-policy=${policy}`, log);
  const { pid } = runningCluster(place.data)!;
  await t.throwsAsync(place.run('settings', 'set', '--edge-address=192.0.2.99'), { message: /not an address of this/ });
  rmSync(policy);
  await t.throwsAsync(place.run('restart'), { message: /the cluster keeps running, .*--audit-policy/ });
  t.is(runningCluster(place.data)?.pid, pid);
});

test.serial('status ends although the cluster is frozen', async (t) => {
  const place = new Place(t);
  await place.run('up', '--detach', '--runtime=simulated', '--api=127.0.0.1:0');
  const { pid } = runningCluster(place.data)!;
  process.kill(pid, 'SIGSTOP');
  t.timeout(deadlineFor(15_000), 'status waits for the cluster');
  t.regex(await place.run('status').finally(() => process.kill(pid, 'SIGCONT')), /unreachable/);
});

const SIMULATED = ['--detach', '--runtime=simulated', '--api=127.0.0.1:0'];

function writeServerConfig({ data }: Place, kind: string, content: object): string {
  const file = path.join(data, `${kind}.json`);
  writeFileSync(file, JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind, ...content }));
  return file;
}

test.serial('--authorization-mode is refused until the kept --authorization-config is unset', async (t) => {
  const place = new Place(t);
  const file = writeServerConfig(place, 'AuthorizationConfiguration', {
    authorizers: [{ type: 'RBAC', name: 'rbac' }],
  });
  await place.run('up', ...SIMULATED, '--authorization-config', file);
  await place.run('down');
  const message = /would replace the authorizers.*settings unset authorization-config/;
  await t.throwsAsync(place.run('up', '--detach', '--authorization-mode', 'RBAC'), { message });
  await t.throwsAsync(place.run('settings', 'set', '--authorization-mode', 'RBAC'), { message });
  await place.run('settings', 'unset', 'authorization-config');
  await place.run('up', '--detach', '--authorization-mode', 'RBAC');
  t.like(place.flags, { '--authorization-mode': 'RBAC', '--authorization-config': undefined });
});

test.serial(
  'paths that --authentication-config has closed stay closed without it, until they are reopened',
  async (t) => {
    const place = new Place(t);
    const readAnonymously = async (where: string) =>
      (await rawApi(path.join(place.data, 'admin.kubeconfig'))('GET', where, undefined, { anonymous: true })).status;
    const anonymous = { enabled: true, conditions: [{ path: '/livez' }] };
    const file = writeServerConfig(place, 'AuthenticationConfiguration', { anonymous });
    await place.run('up', ...SIMULATED, '--authentication-config', file);
    t.deepEqual([await readAnonymously('/livez'), await readAnonymously('/version')], [200, 401]);
    await place.run('down');
    rmSync(file);
    t.regex(await place.run('up', '--detach'), /^Kept settings:.* --no-anonymous-auth/m);
    t.is(await readAnonymously('/version'), 401);
    await place.run('settings', 'unset', 'no-anonymous-auth');
    t.is(await readAnonymously('/version'), 200);
  },
);
