/** Cases for autoscalers, custom resources and claims. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { imageOf, isRunning } from './member-workloads.js';
import { type Case, DIVIDE } from './trap-cases.js';

const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const open = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };

const poolDefinition = {
  metadata: { name: 'pools.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind: 'Pool', plural: 'pools' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: {
            ...open,
            properties: { status: { ...open, properties: { readyReplicas: { type: 'integer' } } } },
          },
        },
        subresources: { status: {}, scale: { specReplicasPath: '.spec.size', statusReplicasPath: '.status.replicas' } },
      },
    ],
  },
};

export const workloadCases: Readonly<Record<string, Case>> = {
  async 'an autoscaler scales the total of divided replicas'(s, rule) {
    const [, b] = await s.join(2, {}, {});
    b.workloads.setCpus(20);
    let load = 200;
    const timestamp = formatTime(s.world.nature.clock.now());
    for (const member of s.members)
      member.api.metricsOf = (pod: KubeObject) => {
        const memory = String(Math.round(load / s.total('web')));
        const containers = [{ name: 'app', usage: { memory } }];
        return isRunning(pod) ? { metadata: pod.metadata, timestamp, window: '15s', containers } : undefined;
      };
    await s.place(DIVIDE);
    await s.create('HorizontalPodAutoscaler', 'web', {
      spec: {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
        maxReplicas: 12,
        metrics: [
          { type: 'Resource', resource: { name: 'memory', target: { type: 'AverageValue', averageValue: '100' } } },
        ],
        behavior: { scaleDown: { stabilizationWindowSeconds: 0 } },
      },
    });
    await s.run('Deployment', 'web', 1);
    await s.until(rule, () => s.total('web') === 2);
    load = 5_000;
    await s.untilRunning(rule, 'web', [1, 11]);
    load = 1_200;
    await s.until(rule, () => s.get('HorizontalPodAutoscaler', 'web')!['status'].currentReplicas === 12);
    // The idle member's metrics alone would call for one replica.
    b.isCut = true;
    load = 12;
    await s.holdsFor(
      60_000,
      'a silent member does not count as idle',
      () => s.get('Deployment', 'web')!['spec'].replicas >= 11,
    );
    b.isCut = false;
    await s.until(rule, () => s.total('web') === 1);
    s.expect(rule, s.members.filter((member) => member.find('HorizontalPodAutoscaler', 'web')).length, 0);
  },

  async 'a custom resource that names its pod template is divided'(s, rule) {
    await s.join(4, {}, {});
    await s.request('POST', CRDS, poolDefinition);
    await s.sleep(2_000);
    await s.place(DIVIDE);
    const container = { name: 'app', image: 'v1', resources: { requests: { cpu: '1' } } };
    const template = { metadata: { labels: { app: 'pool' } }, spec: { containers: [container] } };
    await s.create('Pool', 'pool', { spec: { size: 2, template } });
    await s.untilRunning(rule, 'pool', [2, 2]);
    const annotations = { 'troupe.dev/pod-template-path': '.spec.template' };
    await s.request('PATCH', `${CRDS}/pools.example.com`, { metadata: { annotations } });
    await s.untilRunning(rule, 'pool', [1, 1]);
    await s.patch('Pool', 'pool', { spec: { size: 9 } });
    await s.untilRunning(rule, 'pool', [4, 4]);
    await s.until(rule, () => s.get('Pool', 'pool')!['status'].readyReplicas === 8);
    s.expect(rule, s.condition('Placement', 'default', 'Ready')?.reason, 'Unschedulable');
    await s.patch('Pool', 'pool', { spec: { size: 6 } });
    await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.status === 'True');
    const { metadata, status } = s.get('Pool', 'pool')!;
    s.expect(rule, [status.replicas, status.readyReplicas, status.observedGeneration], [6, 6, metadata.generation]);
  },

  async 'a workload follows the data of its claims'(s, rule) {
    const [a, b] = await s.join(5_000, {}, {});
    await s.place(DIVIDE);
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const mounting = (claimName: string) => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] });
    await s.create('PersistentVolumeClaim', 'files', { spec });
    const names = ['one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight'];
    await Promise.all(names.map((name) => s.run('Deployment', name, 1, true, mounting('files'))));
    await s.until(rule, () => names.every((name) => s.total(name) === 1));
    s.expect(rule, new Set(names.map((name) => a.running(name))).size, 1);
    const runDatabase = () =>
      s.run('StatefulSet', 'db', 1, true, { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] });
    b.workloads.setCpus(b.api.all('Pod').length);
    await runDatabase();
    await s.untilRunning(rule, 'db', [1, 0]);
    await s.remove('StatefulSet', 'db');
    await s.untilRunning(rule, 'db', [0, 0]);
    a.workloads.setCpus(a.api.all('Pod').length);
    b.workloads.setCpus(100);
    await runDatabase();
    await s.until(rule, () => s.condition('StatefulSet', 'db', 'Propagated')?.reason === 'ClaimElsewhere');
    a.workloads.setCpus(20);
    await s.run('Job', 'backup', 1, true, mounting('data-db-0'));
    await s.until(rule, () => a.running('db') === 1 && a.find('Job', 'backup'));
  },

  async 'the capacity of replicas that are being replaced is not sold'(s, rule) {
    const [a] = await s.join(4, {});
    await s.place(DIVIDE);
    await s.run('Deployment', 'web', 4);
    await s.rolledOut('web');
    await s.sleep(70_000);
    // As with the strategy Recreate, the new pods come long after the old ones have gone.
    a.workloads.isPaused = true;
    await s.setImage('web', 'v2');
    await s.until(rule, () => imageOf(a.find('Deployment', 'web')!) === 'v2');
    for (const pod of a.api.all('Pod')) a.api.remove(pod);
    await s.run('Deployment', 'api', 2);
    await s.holdsFor(10_000, rule, () => !a.find('Deployment', 'api'));
    a.workloads.isPaused = false;
    a.workloads.wake();
    await s.rolledOut('web');
  },

  async 'the first auction waits for a slow member'(s, rule) {
    const [a] = await s.join(10, {}, {});
    await s.place(DIVIDE);
    await s.sleep(35_000); // A hub that has just started waits anyway.
    let failures = 0;
    a.failRequest = (verb) => (verb === 'dryRun' && failures++ === 0 ? new Error('timeout') : undefined);
    await s.run('Deployment', 'web', 4);
    await s.untilRunning(rule, 'web', [2, 2]);
  },
};
