/**
 * The objects that run in the lab. Pods run executables from the host, because the lab's Docker Engines have only a
 * BusyBox image.
 */
import { fileURLToPath } from 'node:url';
import { aPod } from '../../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';

export const SERVERS = 9;

const program = fileURLToPath(new URL('server.js', import.meta.url));
const labels = { app: 'web' };

const server = {
  terminationGracePeriodSeconds: 20,
  volumes: [{ name: 'machine', hostPath: { path: '/' } }],
  containers: [
    {
      name: 'web',
      image: TEST_IMAGE,
      command: ['chroot', '/machine', process.execPath, program],
      volumeMounts: [{ name: 'machine', mountPath: '/machine', readOnly: true }],
      readinessProbe: { tcpSocket: { port: 8_080 }, periodSeconds: 1 },
    },
  ],
};

export const web = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: { replicas: SERVERS, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: server } },
};

export const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web' },
  spec: { selector: labels, ports: [{ port: 80, targetPort: 8_080 }] },
};

/** A pod whose network namespace the clients connect from. */
export const clientAt = (node: string): object =>
  aPod(`client-of-${node}`, { image: TEST_IMAGE, command: ['sleep', '100000'], pod: { nodeName: node } });
