/**
 * A `--cluster-program` for kube-apiserver and kube-controller-manager. The argument is the PATH of these programs. There
 * are no nodes, so pods only get a status. Claims of the class `expandable` are bound to volumes that exist only as
 * objects.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ClusterClient } from '../../../../../client/cluster-client.js';
import { waitFor } from '../../../../harness/deadlines.js';
import { LoopbackHost } from '../../../../harness/programs/kubernetes/loopback-host.js';
import { PodAdvancer } from './pod-advancer.js';

const VOLUMES = 3;
const POLL_MS = 100;

const directory = mkdtempSync(path.join(tmpdir(), 'troupe-kubernetes-'));
const host = await LoopbackHost.start(process.argv[2]!, directory, {
  'kube-controller-manager': ['--kube-api-qps=200'],
});
try {
  const client = await ClusterClient.connect({ kubeconfig: host.kubeconfig }, { isDirect: true, onWarning: undefined });
  for (let i = 0; i < VOLUMES; i++) {
    const size = { capacity: { storage: '100Gi' }, accessModes: ['ReadWriteOnce'] };
    const spec = { ...size, storageClassName: 'expandable', csi: { driver: 'example.com', volumeHandle: `${i}` } };
    await client.json('POST', '/api/v1/persistentvolumes', { body: { metadata: { generateName: 'disk-' }, spec } });
  }
  await waitFor(() => client.get('/api/v1/namespaces/default/serviceaccounts/default').catch(() => false));
  process.stdout.write(`${host.kubeconfig}\n`);
  const pods = new PodAdvancer(client);
  for (process.stdin.resume(); !process.stdin.readableEnded; await pause(POLL_MS)) await pods.advance();
  client.close();
} finally {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
}
