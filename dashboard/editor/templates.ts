import { yamlText } from '../../schemas/openapi/yaml-text.js';
import type { Kind } from '../data/use-discovery.js';

const name = 'example';
const labels = { app: name };
const server = { containers: [{ name, image: 'nginx:stable', ports: [{ containerPort: 80 }] }] };
const workload = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: server } };
const job = {
  template: {
    spec: { restartPolicy: 'Never', containers: [{ name, image: 'busybox:stable', command: ['echo', 'hello'] }] },
  },
};
const route = { path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } };

const BODIES: Readonly<Record<string, object>> = {
  pods: { spec: server },
  'deployments.apps': { spec: { replicas: 2, ...workload } },
  'statefulsets.apps': { spec: { replicas: 1, serviceName: name, ...workload } },
  'daemonsets.apps': { spec: workload },
  'jobs.batch': { spec: job },
  'cronjobs.batch': { spec: { schedule: '0 * * * *', jobTemplate: { spec: job } } },
  services: { spec: { selector: labels, ports: [{ port: 80 }] } },
  'ingresses.networking.k8s.io': { spec: { rules: [{ host: 'example.test', http: { paths: [route] } }] } },
  configmaps: { data: { key: 'value' } },
  secrets: { stringData: { key: 'value' } },
  persistentvolumeclaims: { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } },
};

/** A small manifest to start from. */
export function templateFor(kind: Kind, namespace: string): string {
  const metadata = kind.namespaced ? { name, namespace } : { name };
  return yamlText({ apiVersion: kind.apiVersion, kind: kind.kind, metadata, ...BODIES[kind.type] });
}
