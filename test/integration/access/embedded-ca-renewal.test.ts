import { rmSync } from 'node:fs';
import test from 'ava';
import { validityOf } from '../../../gateway/access/certificate-lifetime.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { startEmbeddedCluster } from '../../../server/embedded/embedded-cluster.js';
import { Progress } from '../../../server/process/progress.js';
import { aCertificateRequest } from '../../harness/fixtures/certificate-request.js';
import { waitFor } from '../../harness/deadlines.js';
import { newDataDirectory } from '../../harness/cluster/troupe-process.js';

const REQUESTS = 'certificatesigningrequests.certificates.k8s.io';

test('an embedded cluster that outlives its first CA certificate publishes the next, and signs with it', async (t) => {
  const dataDirectory = newDataDirectory();
  t.teardown(() => rmSync(dataDirectory, { recursive: true, force: true }));
  const cluster = await startEmbeddedCluster({
    dataDirectory,
    apiHost: '127.0.0.1',
    apiPorts: [0],
    machine: { runtime: 'simulated', nodes: 1 },
    logger: silentLogger,
    progress: new Progress(),
    onFatal: (error) => t.fail(error.message),
    stallLimit: 'off',
    isEphemeral: true,
  });
  const { caches, controlPlane, settled } = cluster;
  t.teardown(() => cluster.stop());
  await settled;
  const now = (SystemClock.prototype.now = () => Date.now() + 11 * 365 * 86_400_000);
  const isValid = (pem: string | undefined) => pem !== undefined && validityOf(pem).notAfterMs > now();
  const [maps, requests] = [await caches.of('configmaps'), await caches.of(REQUESTS)];
  await waitFor(() => isValid(maps.get('default/kube-root-ca.crt')?.object['data']['ca.crt']));

  const client = controlPlane.clients.clientFor('gateway');
  const spec = {
    request: aCertificateRequest('a'),
    signerName: 'kubernetes.io/kube-apiserver-client',
    usages: ['client auth'],
  };
  const { stored } = await client.create(REQUESTS, {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { name: 'a' },
    spec,
  });
  const status = { conditions: [{ type: 'Approved', status: 'True' }] };
  await client.replace(REQUESTS, { ...stored.object, status }, { target: 'approval' });
  const issued = (): string => requests.get('a')?.object['status']?.certificate;
  await waitFor(issued);
  t.true(isValid(atob(issued())));
});
