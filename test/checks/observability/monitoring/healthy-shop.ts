/** A healthy application with one object of each kind that the rules and dashboards look at. */
import { SLEEP } from '../../../harness/problems/fault-objects.js';

export const SHOP = 'shop';
export const ORDERS = 42;
/** What each pod of the DaemonSet logs. */
export const GREETING = 'the agent has started';

const SERVE = `mkdir /www; printf '# TYPE shop_orders_total counter\\nshop_orders_total ${ORDERS}\\n' > /www/metrics; httpd -p 8080 -h /www; ${SLEEP}`;
const WRITE =
  'trap exit TERM; while :; do dd if=/dev/zero of=/data/log bs=4k count=4 conv=fsync 2>/dev/null; sleep 3; done';
const resources = { requests: { cpu: '20m', memory: '16Mi' }, limits: { cpu: '1', memory: '64Mi' } };

const object = (apiVersion: string, kind: string, name: string, spec: object): object => ({
  apiVersion,
  kind,
  metadata: { name, namespace: SHOP },
  spec,
});

/** `web` serves metrics on `webNode`, and `db` runs on `dbNode`. */
export function shopObjects(image: string, webNode: string, dbNode: string): object[] {
  const template = (
    app: string,
    script: string,
    pod: object = {},
    container: object = {},
    annotations: object = {},
  ) => ({
    metadata: { labels: { app }, annotations },
    spec: { containers: [{ name: app, image, command: ['sh', '-c', script], resources, ...container }], ...pod },
  });
  const selector = (app: string) => ({ matchLabels: { app } });
  const on = (node: string) => ({ nodeSelector: { 'kubernetes.io/hostname': node } });
  const scrape = { 'prometheus.io/scrape': 'true', 'prometheus.io/port': '8080' };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '100Mi' } } };
  const hard = { 'requests.cpu': '1', 'requests.memory': '1Gi', 'limits.cpu': '20', 'limits.memory': '4Gi' };
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: SHOP } },
    object('v1', 'Service', 'web', { selector: { app: 'web' }, ports: [{ port: 8080 }] }),
    object('apps/v1', 'Deployment', 'web', {
      selector: selector('web'),
      template: template('web', SERVE, on(webNode), { readinessProbe: { tcpSocket: { port: 8080 } } }, scrape),
    }),
    object('apps/v1', 'StatefulSet', 'db', {
      serviceName: 'db',
      selector: selector('db'),
      template: template('db', WRITE, on(dbNode), { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    }),
    object('apps/v1', 'DaemonSet', 'agent', {
      selector: selector('agent'),
      template: template('agent', `echo ${GREETING}; ${SLEEP}`),
    }),
    object('batch/v1', 'Job', 'migrate', { template: template('migrate', 'true', { restartPolicy: 'Never' }) }),
    object('policy/v1', 'PodDisruptionBudget', 'web', { minAvailable: 1, selector: selector('web') }),
    object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      maxReplicas: 5,
      metrics: [
        { type: 'Resource', resource: { name: 'memory', target: { type: 'AverageValue', averageValue: '60Mi' } } },
      ],
    }),
    object('v1', 'ResourceQuota', 'shop', { hard }),
  ];
}
