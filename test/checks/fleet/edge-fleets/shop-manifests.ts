/** A shop on two nodes: a frontend behind an Ingress on m2, a database with a volume on m3, and network policies. */

export const SHOP_HOST = 'shop.example';

export interface ShopOptions {
  readonly image: string;
  /** In PEM. */
  readonly certificate: string;
  readonly key: string;
}

const pod = (name: string, node: string, container: object, volumes: readonly object[] = []) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: name } },
  spec: { nodeSelector: { 'kubernetes.io/hostname': node }, volumes, containers: [{ name: 'app', ...container }] },
});

const service = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port: 80 }] },
});

const ingressPolicy = (name: string, from: readonly string[]) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name },
  spec: {
    podSelector: { matchLabels: { app: name } },
    ingress: from.map((app) => ({ from: [{ podSelector: { matchLabels: { app } } }] })),
  },
});

const serve = (directory: string, setUp: string) => ({
  command: ['sh', '-c', `mkdir -p ${directory}; ${setUp}; exec httpd -f -p 80 -h ${directory}`],
});

/** Answers with its environment, its ConfigMap volume and what the database returns. */
const PAGE = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
echo "$GREETING $PASSWORD $(cat /settings/GREETING) $(timeout 1 wget -qO- http://database/)"
`;

export function shopManifests({ image, certificate, key }: ShopOptions): object {
  const frontend = {
    image,
    ...serve('/www/cgi-bin/..', 'cp /settings/page /www/cgi-bin/index.cgi; chmod +x /www/cgi-bin/index.cgi'),
    envFrom: [{ configMapRef: { name: 'settings' } }, { configMapRef: { name: 'absent', optional: true } }],
    env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } }],
    volumeMounts: [{ name: 'settings', mountPath: '/settings' }],
  };
  const database = {
    image,
    ...serve('/data', 'true'),
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
    readinessProbe: { exec: { command: ['test', '!', '-e', '/tmp/unready'] }, periodSeconds: 2, timeoutSeconds: 10 },
  };
  const plain = { image, ...serve('/www', 'hostname > /www/index.html') };
  const backend = { service: { name: 'frontend', port: { number: 80 } } };
  const items = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { GREETING: 'hello', page: PAGE } },
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, stringData: { password: 'sesame' } },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'shop-tls' },
      type: 'kubernetes.io/tls',
      stringData: { 'tls.crt': certificate, 'tls.key': key },
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
    },
    ingressPolicy('database', ['frontend']),
    ingressPolicy('vault', []),
    ...['frontend', 'database', 'till'].map(service),
    pod('frontend', 'm2', frontend, [{ name: 'settings', configMap: { name: 'settings' } }]),
    pod('vault', 'm2', plain),
    pod('till', 'm2', plain),
    pod('database', 'm3', database, [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }]),
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { name: 'shop' },
      spec: {
        tls: [{ hosts: [SHOP_HOST], secretName: 'shop-tls' }],
        rules: [{ host: SHOP_HOST, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }],
      },
    },
  ];
  return { apiVersion: 'v1', kind: 'List', items };
}
