/** The application of `troupe federation demo`. */
import { FEDERATED_LABEL } from '../../../schemas/federation/federated-namespace.js';
import type { Manifest } from '../../../schemas/federation/work.js';

export const REGIONS = ['eu', 'us', 'asia'];

const labels = { app: 'web' };
const container = { name: 'web', image: 'nginx', resources: { requests: { cpu: '100m', memory: '64Mi' } } };

export const demoDeployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'shop' },
  spec: {
    replicas: 6,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container] } },
  },
};

export const demoObjects: readonly Manifest[] = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', labels: { [FEDERATED_LABEL]: 'true' } } },
  {
    apiVersion: 'troupe.dev/v1',
    kind: 'Placement',
    metadata: { name: 'default', namespace: 'shop' },
    spec: {
      replicas: 'Divide',
      spread: { by: 'region', minGroups: 2 },
      failover: { after: '30s', maxClusters: 1, failback: true },
    },
  },
  demoDeployment,
];
