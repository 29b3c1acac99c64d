import { X509Certificate } from 'node:crypto';
import test from 'ava';
import { loadGatewayCertificates, ensureHostCertificates } from '../../../../server/cluster/cluster-certificates.js';
import { onCaChange } from '../../../../server/cluster/ca-watcher.js';
import { Progress } from '../../../../server/process/progress.js';
import { followCertificates, whenInvalid } from '../../../../server/auth/served-certificates.js';
import type { ClusterCertificates } from '../../../../gateway/access/certificates.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { StoreUnavailableError } from '../../../../runtime/snapshots/snapshot-store.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { memoryRecords } from '../../../harness/fixtures/tls-files.js';

const dayMs = 86_400_000;
const endMs = (pem: string) => Date.parse(new X509Certificate(pem).validTo);

/** Like the Redis records of a gateway: `putRecord` exists but fails. */
const readOnly = (records: ReturnType<typeof memoryRecords>) => ({
  ...records,
  putRecord: () => Promise.reject(new StoreUnavailableError('this process only reads the store')),
});

function aCluster() {
  const clock = new ManualClock();
  const store = memoryRecords();
  const ports = {
    clock,
    random: new SystemRandom(),
    logger: silentLogger,
    progress: new Progress(),
    cleanups: [],
  } as never;
  return { clock, store, ports };
}

test('hosts and gateways that run for years always have certificates with months of validity left', async (t) => {
  const { clock, store, ports } = aCluster();
  await store.putRecordIfAbsent('keys/service-accounts', Buffer.from('{}'));
  followCertificates(await ensureHostCertificates(store, ports), ports);
  let shown: ClusterCertificates = await loadGatewayCertificates(readOnly(store), '127.0.0.1', ports);
  const first = shown;
  followCertificates(shown, ports, (next) => (shown = next));
  for (let days = 0; days < 700; days += 100) {
    await clock.advance(100 * dayMs);
    for (const { certificatePem } of [shown.ca, shown.server, shown.admin])
      t.true(endMs(certificatePem) - clock.now() > 100 * dayMs);
  }
  t.true(
    new X509Certificate(shown.server.certificatePem).verify(new X509Certificate(first.ca.certificatePem).publicKey),
  );
});

test('a gateway starts in the last month of certificates that no host has renewed', async (t) => {
  const { clock, store, ports } = aCluster();
  await store.putRecordIfAbsent('keys/service-accounts', Buffer.from('{}'));
  const { admin } = await ensureHostCertificates(store, ports);
  await clock.advance(350 * dayMs);
  const late = await loadGatewayCertificates(readOnly(store), '127.0.0.1', ports);
  t.is(late.admin.certificatePem, admin.certificatePem);
  t.true(endMs(late.server.certificatePem) - clock.now() > 300 * dayMs);
});

for (const [name, trigger] of [
  ['a process with its own store', (_: unknown, ports: never) => whenInvalid(ports)],
  ['a process of a cluster', onCaChange],
] as const)
  test(`${name} renews its certificates within seconds after the clock is set back`, async (t) => {
    const { clock, store, ports } = aCluster();
    let aheadMs = 300 * dayMs;
    const rightMs = clock.now();
    clock.now = () => rightMs + aheadMs;
    let shown = await ensureHostCertificates(store, ports);
    followCertificates(shown, ports, (next) => (shown = next), trigger(store, ports));
    await clock.advance(10_000);
    aheadMs = 0;
    await clock.advance(10_000);
    for (const { certificatePem } of [shown.ca, shown.server, shown.admin])
      t.true(Date.parse(new X509Certificate(certificatePem).validFrom) <= rightMs);
  });
