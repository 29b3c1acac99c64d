/** Kubernetes accepts the common kinds with the defaults that the hub has added, and the hub understands their status. */
import assert from 'node:assert/strict';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { until } from '../../../../harness/deadlines.js';
import type { Part } from '../federation.js';
import { MEMBERS } from '../shop.js';

const object = (apiVersion: string, kind: string, name: string, fields: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...fields,
});

const template = (app: string, script = 'trap exit TERM; sleep infinity & wait', restartPolicy = 'Always') => ({
  metadata: { labels: { app } },
  spec: {
    restartPolicy,
    serviceAccountName: 'app',
    containers: [
      { name: 'main', image: TEST_IMAGE, command: ['sh', '-c', script], envFrom: [{ secretRef: { name: 'app' } }] },
    ],
  },
});

const selectorOf = (app: string) => ({ matchLabels: { app } });
const workload = (kind: string, name: string, spec: object = {}) =>
  object('apps/v1', kind, name, { spec: { selector: selectorOf(name), template: template(name), ...spec } });
const job = (name: string) => ({ template: template(name, 'echo $PASSWORD', 'Never') });
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
const path = { path: '/', pathType: 'Prefix', backend: { service: { name: 'db', port: { number: 80 } } } };
const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'api' };

const OBJECTS = [
  object('v1', 'ServiceAccount', 'app'),
  object('v1', 'Secret', 'app', { stringData: { PASSWORD: 'swordfish' } }),
  object('v1', 'LimitRange', 'app', { spec: { limits: [{ type: 'Container', defaultRequest: { cpu: '10m' } }] } }),
  object('v1', 'ResourceQuota', 'app', { spec: { hard: { pods: '20' } } }),
  object('v1', 'Service', 'db', { spec: { clusterIP: 'None', selector: { app: 'db' }, ports: [{ port: 80 }] } }),
  object('v1', 'Service', 'api', {
    spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local', ports: [{ port: 80 }] },
  }),
  object('v1', 'PersistentVolumeClaim', 'spare', { spec: claim }),
  object('rbac.authorization.k8s.io/v1', 'Role', 'app', {
    rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }],
  }),
  object('networking.k8s.io/v1', 'Ingress', 'db', {
    spec: { rules: [{ host: 'shop.example.com', http: { paths: [path] } }] },
  }),
  object('networking.k8s.io/v1', 'NetworkPolicy', 'db', { spec: { podSelector: selectorOf('db'), ingress: [{}] } }),
  object('policy/v1', 'PodDisruptionBudget', 'db', { spec: { maxUnavailable: 1, selector: selectorOf('db') } }),
  object('autoscaling/v2', 'HorizontalPodAutoscaler', 'api', {
    spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 3 },
  }),
  workload('Deployment', 'api'),
  workload('StatefulSet', 'db', { serviceName: 'db' }),
  workload('StatefulSet', 'archive', {
    replicas: 0,
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  }),
  workload('DaemonSet', 'logs'),
  object('batch/v1', 'Job', 'migrate', { spec: job('migrate') }),
  object('batch/v1', 'CronJob', 'report', {
    spec: { schedule: '@daily', suspend: true, jobTemplate: { spec: job('report') } },
  }),
];
/** Without ServiceAccount, because a member keeps its `default` one. */
const KINDS = [...new Set(OBJECTS.slice(1).map(({ kind }) => kind))].join();

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const asia = federation.members.at(-1)!;
    const [hub, member] = [federation.hub.kubectl.in('kinds'), asia.kubectl.in('kinds')];
    await hub.apply(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kinds', labels: { 'troupe.dev/federated': 'true' } } },
      object('troupe.dev/v1', 'Placement', 'default', { spec: { clusters: { matchLabels: { region: 'asia' } } } }),
      ...OBJECTS,
    );
    await hub.ok('wait job/migrate --for condition=Complete --timeout=60s');
    assert.equal(await hub.ok('logs --selector app=migrate'), 'swordfish\n');
    await member.ok('wait deployment/api --for jsonpath={.status.availableReplicas}=2 --timeout=60s');
    await hub.ok('rollout status deployment/api statefulset/db daemonset/logs --timeout=60s');
    assert.equal(await asia.countContainers('kinds', 'main'), 4);
    const list = async (...flags: string[]) =>
      (await member.ok(['get', KINDS, '-o', 'name', ...flags])).match(/.+/g) ?? [];
    assert.equal((await list()).length, OBJECTS.length - 1);
    assert.doesNotMatch(await federation.status(), /Problems/);

    // A StatefulSet and a DaemonSet are updated in place, and the autoscaler keeps its replicas.
    await hub.ok('set env deployment/api statefulset/db daemonset/logs VERSION=2');
    await hub.ok('rollout status deployment/api statefulset/db daemonset/logs --timeout=60s');
    assert.equal(await hub.ok(['exec', 'db-0', '--', 'sh', '-c', 'echo $VERSION']), '2\n');
    assert.equal((await member.get('deployment/api')).status.updatedReplicas, 2);

    // An update must not conflict with what the member has generated or allocated, such as a Job's selector.
    await hub.ok('patch service/api -p {"spec":{"type":"ClusterIP"}}');
    await hub.ok(`label ${KINDS} --all updated=yes`);
    await until(
      () => list('--selector=updated'),
      (names) => names.length === OBJECTS.length - 1,
    );
    assert.doesNotMatch(await federation.status(), /Problems/);

    await hub.ok('delete namespace kinds --wait=false');
    await until(list, (names) => names.length === 0);
    await until(
      () => asia.countContainers('kinds', 'main'),
      (count) => count === 0,
    );
  },
};
