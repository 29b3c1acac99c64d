/** Two applications: a careful one behind a Gateway, and one behind an Ingress that every rollout interrupts. */
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { aDeployment } from '../../../harness/fixtures/a-workload.js';

export const APPLICATIONS = ['rolling', 'recreated'] as const;
export const PORT = 8_080;

export const hostOf = (name: string): string => `${name}.example`;

/** The server starts late. */
const script = `trap "exit 0" TERM; sleep 5; echo hi > /tmp/index.html; httpd -p ${PORT} -h /tmp; sleep 100000 & wait`;
const command = ['sh', '-c', script];
const readinessProbe = { tcpSocket: { port: PORT }, periodSeconds: 1 };
const GATEWAY_API = 'gateway.networking.k8s.io/v1';

const serviceOf = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port: 80, targetPort: PORT }] },
});

const backend = { service: { name: 'recreated', port: { number: 80 } } };

export const objects: readonly object[] = [
  aDeployment('rolling', { image: TEST_IMAGE, command, container: { readinessProbe } }),
  aDeployment('recreated', { image: TEST_IMAGE, command, spec: { strategy: { type: 'Recreate' } } }),
  ...APPLICATIONS.map(serviceOf),
  {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'recreated' },
    spec: { rules: [{ host: hostOf('recreated'), http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }] },
  },
  {
    apiVersion: GATEWAY_API,
    kind: 'Gateway',
    metadata: { name: 'web' },
    spec: { gatewayClassName: 'troupe', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] },
  },
  {
    apiVersion: GATEWAY_API,
    kind: 'HTTPRoute',
    metadata: { name: 'rolling' },
    spec: {
      parentRefs: [{ name: 'web' }],
      hostnames: [hostOf('rolling')],
      rules: [{ backendRefs: [{ name: 'rolling', port: 80 }] }],
    },
  },
];
