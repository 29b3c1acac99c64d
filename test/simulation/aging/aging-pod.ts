/** A pod's projected token and certificate, in real files that the node agent's timer refreshes. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { issueCertificate, validityOf } from '../../../gateway/access/certificate-lifetime.js';
import { MountedVolumes } from '../../../node-agent/pod/mounted-volumes.js';
import { PodRecord } from '../../../node-agent/pod/pod-record.js';
import type { PodServices } from '../../../node-agent/pod/pod-services.js';
import { PodTasks } from '../../../node-agent/pod/pod-tasks.js';
import { DiskVolumes } from '../../../node-agent/volumes/disk-volumes.js';
import type { PodVolumes } from '../../../node-agent/volumes/pod-volumes.js';
import type { CertificateState } from '../../../schemas/messages/pod-certificates.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { type AgingCluster, HOUR_MS, type RenewalCheck } from './aging-cluster.js';
import { create } from './churn.js';

const [namespace, name] = ['default', 'web'];
const sources = [
  { serviceAccountToken: { path: 'token', expirationSeconds: 3_600 } },
  { podCertificate: { signerName: 'example.test/pods', keyType: 'ED25519', certificateChainPath: 'chain' } },
];
const pod = {
  metadata: { namespace, name, uid: name },
  spec: {
    containers: [{ name, volumeMounts: [{ name, mountPath: '/credentials' }] }],
    volumes: [{ name, projected: { sources } }],
  },
} as unknown as Pod;

export async function startPod(cluster: AgingCluster): Promise<RenewalCheck> {
  const { world } = cluster;
  const { clock, random, dataDirectory } = cluster.createContext('node');
  const serviceAccount = { name, uid: await create(cluster, 'serviceaccounts', { namespace, name }) };
  const config = {
    token: async (_pod: Pod, _audiences: string[], expirationSeconds: number) =>
      cluster.process.tokens.issue({ namespace, serviceAccount, expirationSeconds }),
    async requestCertificate(): Promise<CertificateState> {
      const chain = issueCertificate({ commonName: name, use: 'client' }, 1 / 24, { clock, random }).certificatePem;
      const expiresAtMs = validityOf(chain).notAfterMs;
      return { request: name, state: 'Issued', chain, refreshAtMs: expiresAtMs - HOUR_MS / 2, expiresAtMs };
    },
  };
  const root = path.join(dataDirectory, 'pods');
  const disk = new DiskVolumes({
    root,
    clock,
    allocatable: () => ({}) as never,
    asRoot: async () => undefined as never,
  });
  const volumes: Pick<PodVolumes, 'prepare' | 'refresh'> = {
    prepare: (...args) => world.pauseFor(disk.prepare(...args)),
    refresh: (...args) => world.pauseFor(disk.refresh(...args)),
  };
  const services = { clock, config, volumes, event() {} } as unknown as PodServices;
  const record = new PodRecord(clock, { started: () => true, ready: () => true });
  const tasks = new PodTasks({ clock, wake() {}, onFailed: (_, error) => world.fail(error) });
  await new MountedVolumes(services, { pod, stopped: false }, record, tasks).prepare();
  const read = (file: string) => readFileSync(path.join(record.volumePaths.get(name)!, file), 'utf8');
  return () => {
    const minutes = Math.floor((validityOf(read('chain')).notAfterMs - world.nowMs) / 60_000);
    cluster.expect('certificates are renewed in time', minutes >= 25, `a pod's has ${minutes} minutes left`);
    return cluster.expectFreshToken("a pod's token", read('token'));
  };
}
