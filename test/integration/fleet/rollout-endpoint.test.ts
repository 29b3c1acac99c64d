/** Workers and control-plane nodes use the rollout endpoint of a real join server on loopback. */
import { hash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { JoinServer } from '../../../fleet/join/join-server.js';
import { partFile, signManifest } from '../../../fleet/rollout/package-manifest.js';
import type { Rollout } from '../../../fleet/rollout/rollout.js';
import { RolloutClient } from '../../../fleet/rollout/rollout-client.js';
import { RolloutServer } from '../../../fleet/rollout/rollout-server.js';
import { fetchNodeSettings } from '../../../fleet/settings/settings-client.js';
import { ensureFleetCertificates } from '../../../fleet/state/fleet-ca.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import type { FleetRecords } from '../../../fleet/state/fleet-records.js';
import { ensureProcessKeys } from '../../../fleet/state/own-keys.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { release } from '../../../schemas/release.js';
import { waitFor } from '../../harness/deadlines.js';
import { freePort } from '../../harness/cluster/nats-server.js';

const content = randomBytes(300_000);
const part = { sha256: hash('sha256', content), bytes: content.length, unpackedBytes: 1 };
const ports = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };

/** m1 serves a rollout that offers the package to w1 only. The store is one variable. */
async function startHub(t: ExecutionContext, format = release.format) {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-rollout-'));
  const stop = new AbortController();
  t.teardown(() => rmSync(root, { recursive: true }));
  t.teardown(() => stop.abort());
  const join = await freePort();
  const [m1, m2, w1, w2] = ['m1', 'm2', 'w1', 'w2'].map((machine) => {
    const directory = new FleetDirectory(path.join(root, machine, 'fleet.json'));
    directory.write({
      format: 1,
      cluster: 'prod',
      clusterId: 'a1',
      machine,
      data: directory.directory,
      controlMachines: [{ name: 'm1', address: '127.0.0.1' }],
      ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join, keeper: 6 },
    });
    return directory;
  }) as [FleetDirectory, FleetDirectory, FleetDirectory, FleetDirectory];
  ensureFleetCertificates(m1, m1.read(), ports);
  const machines = [m1, m2, w1, w2].map((directory) => {
    const name = directory.read().machine;
    directory.writeSecret('ca', m1.secret('ca'));
    const keys = ensureProcessKeys(directory.directory, false, 'docker');
    return { name, since: new Date(0).toISOString(), ...(name.startsWith('m') && { address: '127.0.0.1' }), ...keys };
  });
  for (const directory of [m1, m2]) directory.writeMachines(machines);
  mkdirSync(path.dirname(partFile(m1.directory, 1, part)), { recursive: true });
  writeFileSync(partFile(m1.directory, 1, part), content);
  const manifest = {
    id: 1,
    name: '0.3.0-0123456789ab',
    release: { ...release, format },
    program: part,
    node: {},
    timeoutMs: 1,
  };
  const signed = signManifest({ ...manifest, nodeVersion: '', allowsDowngrade: false }, m1.secret('caKey'));
  const store: { value: Rollout } = {
    value: { package: signed, stages: [[':rest']], maxUnavailable: 1, phase: 'Running', succeeded: 0, machines: {} },
  };
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const stored = {
    read: async () => ({ value: store.value, version: '1' }),
    replace: async (_name: string, _kind: string, value: Rollout) => Boolean((store.value = value)),
    nodes: async () => machines.map(({ name }) => ({ metadata: { name }, status })),
  } as unknown as FleetRecords;
  const records = <T>(work: (each: FleetRecords) => Promise<T>) => work(stored);
  const serverOf = (directory: FleetDirectory) =>
    new RolloutServer({ ...ports, directory, records, onChange: () => {} }, stop.signal);
  const sync = async (each: RolloutServer) => {
    for (const _ of ['step', 'see the result']) await each.sync(store.value, stored);
  };
  const server = serverOf(m1);
  const unused = () => t.fail('not used by these tests');
  const joinServer = new JoinServer({
    ...ports,
    directory: m1,
    fleet: () => m1.read(),
    host: '127.0.0.1',
    records,
    joined: unused,
    settings: { status: unused, accept: unused },
    rollouts: { server },
  });
  await joinServer.start();
  t.teardown(() => joinServer.stop());
  await sync(server);
  return { m1, m2, w1, w2, store, server, serverOf, sync, signal: stop.signal };
}

/** Resolves with the error of the first attempt that fails. */
function firstFailure(
  directory: FleetDirectory,
  send: (client: RolloutClient, signal: AbortSignal) => Promise<unknown>,
) {
  const stop = new AbortController();
  const logger = { ...silentLogger, warn: (fields: object) => stop.abort((fields as { error: string }).error) };
  return send(new RolloutClient(directory, { ...ports, logger }), stop.signal).then(
    () => 'no failure',
    () => stop.signal.reason as string,
  );
}

test('only a worker with an offer learns of it and downloads, from any offset', async (t) => {
  const { w1, w2, signal } = await startHub(t);
  t.truthy((await fetchNodeSettings(w1, '127.0.0.1')).upgrade);
  t.is((await fetchNodeSettings(w2, '127.0.0.1')).upgrade, undefined);
  t.deepEqual(await buffer(new RolloutClient(w1, ports).sourceOf(part, signal)(1_234)), content.subarray(1_234));
  t.is(await firstFailure(w2, (client, stop) => buffer(client.sourceOf(part, stop)(0))), 'status 403');
  const other = { ...part, sha256: '../../tls/ca.key' };
  t.is(await firstFailure(w1, (client, stop) => buffer(client.sourceOf(other, stop)(0))), 'status 404');
});

test("a report needs the machine's own key and its current offer, and its message stays plain text", async (t) => {
  const { w1, w2, store, server, signal } = await startHub(t);
  const report = { offeredMs: server.offerFor('w1')!.offeredMs, state: 'Failed', message: 'a\x1b[2J\nb' } as const;
  w2.write({ ...w2.read(), machine: 'w1' });
  t.is(await firstFailure(w2, (client, stop) => client.report(report, stop)), 'status 403');
  t.is(await firstFailure(w1, (client, stop) => client.report({ ...report, state: 'x' as never }, stop)), 'status 400');
  const client = new RolloutClient(w1, ports);
  t.false(await client.report({ offeredMs: 1, state: 'Restarting' }, signal));
  t.is(store.value.phase, 'Running');
  t.true(await client.report(report, signal));
  t.like(store.value, { phase: 'Halted', message: 'w1 failed: a?[2J?b' });
});

test('another control-plane node copies the package, and deletes it when the rollout is aborted', async (t) => {
  const { m2, store, serverOf, sync } = await startHub(t);
  const [server, file] = [serverOf(m2), partFile(m2.directory, 1, part)];
  await sync(server);
  await waitFor(() => existsSync(file), 'the copy');
  t.deepEqual(readFileSync(file), content);
  store.value = { ...store.value, phase: 'Aborted' };
  await sync(server);
  t.false(existsSync(file));
});

test('a rollout whose manifest was edited is halted, and offered to no worker', async (t) => {
  const { store, server, sync } = await startHub(t);
  const signed = store.value.package;
  store.value = { ...store.value, package: { ...signed, manifest: signed.manifest.replace('0.3.0', '0.4.0') } };
  await sync(server);
  t.like(store.value, { phase: 'Halted', message: "the package is not signed with the key of this cluster's CA" });
  t.is(server.offerFor('w1'), undefined);
});

test('a control-plane node halts a rollout whose version its hosts would reject', async (t) => {
  const { store } = await startHub(t, release.format + 2);
  t.deepEqual([store.value.phase, store.value.machines], ['Halted', {}]);
  t.regex(store.value.message!, /upgrade the control-plane nodes first/);
});
