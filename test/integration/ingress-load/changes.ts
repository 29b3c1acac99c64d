/** The objects that ingress traffic passes through, and how the test changes each of them. */
import { X509Certificate } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import type { Pod } from '../../../schemas/meta/object.js';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { tlsData } from '../../harness/fixtures/ingress-fixtures.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import type { RawApi } from '../../harness/cluster/raw-api.js';
import { HOSTS } from './clients.js';

const PODS = '/api/v1/namespaces/default/pods';
const SECRETS = '/api/v1/namespaces/default/secrets';
const INGRESSES = '/apis/networking.k8s.io/v1/namespaces/default/ingresses';
const NGINX = 'nginx.ingress.kubernetes.io';
/** Both Services select the same pods. */
const SERVICES = ['web', 'web-too'];
const READY_PODS_MIN = 2;

const program = fileURLToPath(new URL('pod-server.js', import.meta.url));

const web = aDeployment('web', {
  replicas: 8,
  image: TEST_IMAGE,
  command: ['chroot', '/machine', process.execPath, program],
  container: {
    volumeMounts: [{ name: 'machine', mountPath: '/machine', readOnly: true }],
    readinessProbe: { tcpSocket: { port: 8_081 }, periodSeconds: 1 },
  },
  pod: { terminationGracePeriodSeconds: 20, volumes: [{ name: 'machine', hostPath: { path: '/' } }] },
});

const service = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: {
    selector: { app: 'web' },
    ports: [
      { name: 'web', port: 80, targetPort: 8_080 },
      { name: 'calls', port: 81, targetPort: 8_081 },
    ],
  },
});

/**
 * Each round routes to the other Service. Two rounds in five set a custom timeout, which requires an HAProxy reload.
 */
function ingress(name: keyof typeof HOSTS, round: number) {
  const backend = { service: { name: SERVICES[round % SERVICES.length], port: { name } } };
  const annotations = {
    [`${NGINX}/ssl-redirect`]: 'false',
    [`${NGINX}/proxy-read-timeout`]: round % 5 > 2 ? '90' : undefined,
    [`${NGINX}/backend-protocol`]: name === 'calls' ? 'GRPC' : undefined,
  };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name, annotations },
    spec: {
      ingressClassName: 'troupe',
      rules: [{ host: HOSTS[name], http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }],
      ...(name === 'web' && { tls: [{ hosts: [HOSTS.web], secretName: 'tls' }] }),
    },
  };
}

const certificate = () => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'tls' },
  type: 'kubernetes.io/tls',
  data: tlsData(HOSTS.web),
});

export const firstObjects = (): object[] => [
  web,
  ...SERVICES.map(service),
  certificate(),
  ingress('web', 0),
  ingress('calls', 0),
];

const isReady = ({ metadata, status }: Pod): boolean =>
  !metadata.deletionTimestamp && status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';

export class Changes {
  readonly counts = { pods: 0, routes: 0, certificates: 0 };
  /** Fingerprints of the certificates written so far, oldest first. */
  readonly fingerprints: string[] = [];

  constructor(private readonly api: RawApi) {}

  /** Concurrently deletes a pod, changes the routes and replaces the certificate. */
  async make(): Promise<void> {
    await Promise.all([this.#pod(), this.#routes(), this.#certificate()]);
  }

  /** Returns the names of the ready pods. */
  async readyPods(): Promise<string[]> {
    const { items }: { items: Pod[] } = await this.#ask('GET', PODS);
    return items.filter(isReady).map(({ metadata }) => metadata.name);
  }

  async #pod(): Promise<void> {
    const ready = await this.readyPods();
    // Replacement pods start slowly on a busy machine, and some pods must remain to serve requests.
    if (ready.length <= READY_PODS_MIN) return;
    await this.#ask('DELETE', `${PODS}/${ready[this.counts.pods++ % ready.length]}`);
  }

  async #routes(): Promise<void> {
    const round = ++this.counts.routes;
    for (const name of ['web', 'calls'] as const) await this.#ask('PUT', `${INGRESSES}/${name}`, ingress(name, round));
  }

  async #certificate(): Promise<void> {
    const secret = certificate();
    this.fingerprints.push(new X509Certificate(Buffer.from(secret.data['tls.crt']!, 'base64')).fingerprint256);
    await this.#ask('PUT', `${SECRETS}/tls`, secret);
    this.counts.certificates++;
  }

  async #ask(method: string, path: string, object?: object) {
    const { status, body } = await this.api(method, path, object && JSON.stringify(object));
    if (status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(body)}`);
    return body;
  }
}
