/** Connections to Redis and NATS follow `--store-ca-file` and `--ca-file` when a server's CA is replaced. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { RedisLink } from '../../../runtime/snapshots/redis/redis-link.js';
import { connectNats } from '../../../bus/nats/connect.js';
import { busSettings, storeSettings } from '../../../server/cluster/settings.js';
import { startLeaseThread } from '../../../server/cluster/store-connections.js';
import { processPorts } from '../../../server/process/process-ports.js';
import { Progress } from '../../../server/process/progress.js';
import { startRedis } from '../../contract/redis-stage.js';
import { whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { freePort, NatsServer } from '../../harness/cluster/nats-server.js';
import { waitFor } from '../../harness/deadlines.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';

const why = whyNoCluster();
const real = why === undefined ? test : (title: string) => test.skip(`${title} (${why})`, () => {});
const CONNECT_MAX_MS = 120_000;

type Files = Readonly<Record<'ca' | 'certificate' | 'key', string>>;

async function createFiles(t: ExecutionContext): Promise<Files> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-ca-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const inside = (name: string): string => path.join(directory, name);
  const files = { ca: inside('ca.crt'), certificate: inside('tls.crt'), key: inside('tls.key') };
  await rotate(files);
  return files;
}

async function rotate({ ca, certificate, key }: Files): Promise<void> {
  const { caPem, certificatePem, keyPem } = await tlsFiles();
  writeFileSync(ca, caPem);
  writeFileSync(certificate, certificatePem);
  writeFileSync(key, keyPem, { mode: 0o600 });
}

real('links and the lease thread reconnect to a Redis that has a new CA', async (t) => {
  const [files, port] = [await createFiles(t), await freePort()];
  const settings = {
    'tls-port': String(port),
    'tls-cert-file': files.certificate,
    'tls-key-file': files.key,
    'tls-auth-clients': 'no',
  };
  const server = await startRedis(t, { settings });
  const flags = { bus: '', cluster: 'test', store: `rediss://127.0.0.1:${port}`, storeCaFile: files.ca };
  const ports = processPorts(silentLogger, new Progress());
  const route = { current: { hosts: ['127.0.0.1'], port, replicas: 0 }, listen: () => () => {} };
  const options = { ...storeSettings(flags), ...ports, cluster: 'test', scripts: [], connectMaxMs: CONNECT_MAX_MS };
  const links = [
    await RedisLink.open({ ...options, name: 'direct' }),
    await RedisLink.open({ ...options, name: 'routed', route }),
  ];
  t.teardown(() => links.forEach((link) => link.close()));
  const thread = startLeaseThread(flags, ports);
  t.teardown(() => thread.stop());
  const areConnected = async (): Promise<boolean> => {
    const clients = String(await server.control.client('LIST'));
    return ['direct', 'routed', 'troupe-test-leases'].every((name) => clients.includes(`name=${name} `));
  };
  await waitFor(areConnected);
  await rotate(files);
  await server.restart();
  await t.notThrowsAsync(waitFor(areConnected));
});

real('the bus reconnects to a NATS that has a new CA', async (t) => {
  const files = await createFiles(t);
  const config = `tls { cert_file: "${files.certificate}", key_file: "${files.key}", timeout: 60 }`;
  const server = await NatsServer.start({ config });
  t.teardown(() => server.remove());
  const settings = busSettings({ bus: `tls://127.0.0.1:${server.port}`, cluster: 'test', caFile: files.ca });
  const nats = await connectNats({ ...settings, name: 'test', connectTimeoutMs: CONNECT_MAX_MS }, new SystemRandom());
  t.teardown(() => nats.close());
  const before = nats.info!.server_id;
  await server.kill();
  await rotate(files);
  await server.startAgain();
  await t.notThrowsAsync(waitFor(() => (nats.info?.server_id ?? before) !== before));
});

test('a CA file that is empty, half written or missing leaves the last CA in effect', async (t) => {
  const files = await createFiles(t);
  const readCa = storeSettings({ store: 'rediss://127.0.0.1', storeCaFile: files.ca }).ca!;
  const first = readCa();
  await rotate(files);
  const second = readCa();
  t.not(second, first);
  for (const text of ['', first + second.slice(0, 100)]) {
    writeFileSync(files.ca, text);
    t.is(readCa(), second);
  }
  rmSync(files.ca);
  t.is(readCa(), second);
});
