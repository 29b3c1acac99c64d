/** A small web application, in which each mistake is planted. */
import type { Manifest } from '../../../../harness/addons/manifests.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';

/** The objects, and the parts of them that mistakes edit. */
export interface Application {
  readonly objects: Manifest[];
  readonly deployment: Manifest;
  readonly pod: Manifest;
  readonly container: Manifest;
  readonly config: Manifest;
  readonly service: Manifest;
  readonly ingress: Manifest;
  readonly backend: Manifest;
}

export const BODY = 'welcome';
/** It needs 12 MB while it starts. */
const SERVE =
  'cache=$(head -c 12000000 /dev/zero | tr "\\0" x); cp /pages/* /tmp && exec httpd -f -p "$PORT" -h "$ROOT"';

export const hostOf = (namespace: string): string => `${namespace}.test`;

export function anApplication(namespace: string): Application {
  const objectOf = (apiVersion: string, kind: string, rest: object): Manifest => ({
    apiVersion,
    kind,
    metadata: { name: 'web', namespace, labels: { 'helm.sh/chart': 'web-1' } },
    ...rest,
  });
  const probe = () => ({ httpGet: { path: '/health', port: 'http' }, periodSeconds: 1, timeoutSeconds: 5 });
  const container = {
    name: 'web',
    image: TEST_IMAGE,
    imagePullPolicy: 'Never',
    command: ['sh', '-c', SERVE],
    env: [
      { name: 'PORT', value: '8080' },
      { name: 'ROOT', valueFrom: { configMapKeyRef: { name: 'web', key: 'root' } } },
    ],
    ports: [{ name: 'http', containerPort: 8080 }],
    resources: { requests: { cpu: '10m' }, limits: { memory: '128Mi' } },
    volumeMounts: [{ name: 'pages', mountPath: '/pages' }],
    readinessProbe: probe(),
    livenessProbe: { ...probe(), initialDelaySeconds: 12 },
  };
  const volumes = [{ name: 'pages', configMap: { name: 'web' } }];
  const pod = { terminationGracePeriodSeconds: 3, containers: [container], volumes };
  const template = { metadata: { labels: { app: 'web', tier: 'front' } }, spec: pod };
  const selector = { matchLabels: { app: 'web' } };
  const deployment = objectOf('apps/v1', 'Deployment', { spec: { replicas: 2, selector, template } });
  const config = objectOf('v1', 'ConfigMap', { data: { root: '/tmp', health: 'ok', 'index.html': BODY } });
  const ports = [{ name: 'web', port: 80, targetPort: 'http' }];
  const service = objectOf('v1', 'Service', { spec: { selector: { app: 'web', tier: 'front' }, ports } });
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const rules = [{ host: hostOf(namespace), http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
  const ingress = objectOf('networking.k8s.io/v1', 'Ingress', { spec: { ingressClassName: 'troupe', rules } });
  return {
    objects: [config, deployment, service, ingress],
    deployment,
    pod,
    container,
    config,
    service,
    ingress,
    backend,
  };
}
