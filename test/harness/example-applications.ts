/** Manifests of example applications for simulated nodes. */
import type { Manifest } from './dashboard-cluster.js';

export interface ExampleOptions {
  readonly kind?: 'Deployment' | 'StatefulSet' | 'DaemonSet';
  readonly replicas?: number;
  /** The image's tag. */
  readonly version?: string;
  /** The value of `app.kubernetes.io/instance`. */
  readonly instance?: string;
  readonly changeCause?: string;
  /** Annotations below `simulated.troupe.dev/`. */
  readonly simulated?: Readonly<Record<string, string>>;
  readonly container?: object;
  readonly pod?: object;
}

/** Markup, terminal escape sequences (color, title, hyperlink, clear screen) and a right-to-left override. */
export const HOSTILE_TEXT =
  '<img src=x onerror=alert(1)><script>alert(2)</script> \u001b[31mred\u001b[0m \u001b]0;title\u0007\u001b]8;;javascript:alert(3)\u001b\\link\u001b]8;;\u001b\\ \u001b[2J\u202egnp.exe';

const labelsOf = (name: string, instance: string | undefined) => ({
  app: name,
  ...(instance && { 'app.kubernetes.io/instance': instance }),
});

export const aNamespace = (name: string): Manifest => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });

export function aWorkload(namespace: string, name: string, options: ExampleOptions = {}): Manifest {
  const { kind = 'Deployment', replicas = 2, version = '1.0.0', instance, changeCause, simulated = {} } = options;
  const labels = labelsOf(name, instance);
  const annotations = Object.fromEntries(
    Object.entries(simulated).map(([key, value]) => [`simulated.troupe.dev/${key}`, value]),
  );
  const container = {
    name,
    image: `example.test/${name}:${version}`,
    ports: [{ name: 'http', containerPort: 8080 }],
    resources: { requests: { cpu: '500m', memory: '512Mi' }, limits: { memory: '1Gi' } },
    ...options.container,
  };
  const spec = { terminationGracePeriodSeconds: 1, containers: [container], ...options.pod };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: {
      name,
      namespace,
      labels,
      ...(changeCause && { annotations: { 'kubernetes.io/change-cause': changeCause } }),
    },
    spec: {
      ...(kind !== 'DaemonSet' && { replicas }),
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels, annotations }, spec },
    },
  };
}

export const aService = (namespace: string, name: string): Manifest => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace },
  spec: { selector: { app: name }, ports: [{ name: 'http', port: 80, targetPort: 'http' }] },
});

/** `routes` maps paths to Services. */
export function anIngress(namespace: string, name: string, routes: Readonly<Record<string, string>>): Manifest {
  const paths = Object.entries(routes).map(([path, service]) => ({
    path,
    pathType: 'Prefix',
    backend: { service: { name: service, port: { number: 80 } } },
  }));
  const spec = { rules: [{ host: `${name}.example.test`, http: { paths } }] };
  return { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name, namespace }, spec };
}
