/** Starts Kubernetes' own control plane, for every test and benchmark that needs one. */
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { waitFor } from '../../deadlines.js';

export type Component = 'etcd' | 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler';

/** Further flags. The controller manager and the scheduler run only if they have an entry. */
export type ComponentFlags = Partial<Readonly<Record<Component, readonly string[]>>>;

export interface Endpoint {
  readonly server: string;
  /** kube-apiserver's certificate and its CA. */
  readonly caPem: string;
  readonly token: string;
}

/** Where the components run. */
export interface ControlPlaneHost {
  /** The components' working directory, as this process sees it. It has `admin.kubeconfig` after a start. */
  readonly directory: string;
  /** The API's address. etcd listens on loopback. */
  readonly address: string;
  readonly ports: { readonly api: number; readonly etcd: number; readonly peer: number };
  run(component: Component, flags: readonly string[]): Promise<unknown>;
  /** Throws if a component has exited. */
  assertRunning?(): void;
  isApiHealthy(endpoint: Endpoint): Promise<boolean>;
}

const PATIENCE = { withinMs: 300_000, everyMs: 100 };

/**
 * Resolves when the API is healthy. A second start in the same directory keeps the data and the credentials.
 * kube-apiserver makes its own certificate, unless the directory has `apiserver.crt` and `apiserver.key`.
 */
export async function startControlPlane(
  host: ControlPlaneHost,
  more: ComponentFlags,
  name = 'kubernetes',
): Promise<void> {
  const file = (base: string): string => path.join(host.directory, base);
  const run = (component: Component) =>
    host.run(component, [...baseFlags(host)[component], ...(more[component] ?? [])]);
  const token = ensureCredentials(host.directory);
  await run('etcd');
  await run('kube-apiserver');
  // The key is written after the certificate.
  await waitWhileRunning(host, "kube-apiserver's certificate", () => existsSync(file('apiserver.key')));
  const server = `https://${host.address}:${host.ports.api}`;
  const endpoint = { server, caPem: readFileSync(file('apiserver.crt'), 'utf8'), token };
  writeFileSync(file('admin.kubeconfig'), JSON.stringify(kubeconfigOf(name, endpoint)), { mode: 0o600 });
  await waitWhileRunning(host, 'a healthy kube-apiserver', () => host.isApiHealthy(endpoint));
  for (const component of ['kube-controller-manager', 'kube-scheduler'] as const)
    if (more[component]) await run(component);
}

function waitWhileRunning(host: ControlPlaneHost, what: string, holds: () => unknown): Promise<void> {
  const condition = (): unknown => {
    host.assertRunning?.();
    return holds();
  };
  return waitFor(condition, what, PATIENCE);
}

/** Returns the administrator's token. */
function ensureCredentials(directory: string): string {
  const tokens = path.join(directory, 'tokens.csv');
  if (!existsSync(tokens)) {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    writeFileSync(path.join(directory, 'accounts.key'), privateKey.export({ type: 'sec1', format: 'pem' }));
    writeFileSync(tokens, `${randomUUID()},admin,admin,system:masters\n`);
  }
  return readFileSync(tokens, 'utf8').split(',')[0]!;
}

const kubeconfigOf = (name: string, { server, caPem, token }: Endpoint): object => ({
  apiVersion: 'v1',
  kind: 'Config',
  'current-context': name,
  contexts: [{ name, context: { cluster: name, user: name } }],
  clusters: [{ name, cluster: { server, 'certificate-authority-data': btoa(caPem) } }],
  users: [{ name, user: { token } }],
});

function baseFlags({ address, ports }: ControlPlaneHost): Required<ComponentFlags> {
  const etcd = `http://127.0.0.1:${ports.etcd}`;
  const peer = `http://127.0.0.1:${ports.peer}`;
  const ofClients = ['--kubeconfig=admin.kubeconfig', '--leader-elect=false', '--secure-port=0'];
  return {
    etcd: [
      '--data-dir=etcd',
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ],
    'kube-apiserver': [
      `--etcd-servers=${etcd}`,
      '--cert-dir=.',
      `--bind-address=${address}`,
      `--advertise-address=${address}`,
      `--secure-port=${ports.api}`,
      // A loopback address is no valid endpoint of a Service.
      ...(address === '127.0.0.1' ? ['--endpoint-reconciler-type=none'] : []),
      '--service-cluster-ip-range=10.96.0.0/16',
      '--authorization-mode=RBAC',
      '--token-auth-file=tokens.csv',
      '--service-account-issuer=https://kubernetes.default.svc',
      '--service-account-key-file=accounts.key',
      '--service-account-signing-key-file=accounts.key',
    ],
    'kube-controller-manager': [
      ...ofClients,
      '--root-ca-file=apiserver.crt',
      '--service-account-private-key-file=accounts.key',
      '--flex-volume-plugin-dir=volume-plugins',
    ],
    'kube-scheduler': ofClients,
  };
}
