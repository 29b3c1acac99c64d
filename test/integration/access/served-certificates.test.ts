/** An API server that runs for longer than its certificates are valid. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { connect } from 'node:tls';
import test from 'ava';
import { maintainCertificates, tlsOf } from '../../../server/auth/served-certificates.js';
import { Certificates, serverNames } from '../../../gateway/access/certificates.js';
import type { ApiServer } from '../../../gateway/core.js';
import { HttpsServer } from '../../../gateway/http/https-server.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { memoryRecords } from '../../harness/fixtures/tls-files.js';

const dayMs = 86_400_000;

async function shownBy(port: number): Promise<string> {
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const { fingerprint256 } = socket.getPeerCertificate();
  socket.destroy();
  return fingerprint256;
}

test('after eight months a running API server has renewed its own certificate and that of the kubeconfig', async (t) => {
  const dataDirectory = mkdtempSync(path.join(tmpdir(), 'troupe-certificates-'));
  const clock = new ManualClock();
  const names = serverNames('127.0.0.1', undefined);
  const certificates = await new Certificates(memoryRecords(), clock, new SystemRandom()).ensure(names);
  const https = new HttpsServer({} as ApiServer, tlsOf(certificates));
  const port = await https.start('127.0.0.1', 0);
  t.teardown(async () => {
    await https.stop();
    rmSync(dataDirectory, { recursive: true });
  });
  const served = {
    server: { renewCertificates: (tls: ReturnType<typeof tlsOf>) => https.renew(tls) },
    url: `https://127.0.0.1:${port}`,
    certificates,
  };
  const kubeconfig = maintainCertificates(served, { clock, logger: silentLogger, dataDirectory, cleanups: [] });
  const now = async () => [await shownBy(port), readFileSync(kubeconfig, 'utf8')];
  const first = await now();
  await clock.advance(244 * dayMs);
  t.deepEqual(await now(), first, 'certificates are kept while they are valid for four more months');
  await clock.advance(2 * dayMs);
  const [certificate, file] = await now();
  t.not(certificate, first[0]);
  t.not(file, first[1]);
});
