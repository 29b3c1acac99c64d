import test from 'ava';
import { workloadLines } from '../../../../../cli/commands/k/describe-workloads.js';
import type { ApiObject } from '../../../../../client/session.js';

const selector = { matchLabels: { app: 'web' } };
const aPod = (phase: string, uid = 'own'): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: phase, ownerReferences: [{ kind: 'Any', name: 'web', uid }] },
  status: { phase },
});
const pods = [aPod('Running'), aPod('Pending'), aPod('Running', 'other')];
const PODS = 'Pods Status: 1 Running / 1 Waiting / 0 Succeeded / 0 Failed';
const SELECTOR = 'Selector: app=web';
const cpu = { type: 'Resource', resource: { name: 'cpu', target: { averageUtilization: 50 } } };

const table: readonly [apiVersion: string, kind: string, spec: object, status: object, lines: string[]][] = [
  [
    'v1',
    'ReplicationController',
    { replicas: 3, selector: selector.matchLabels },
    { replicas: 2 },
    [SELECTOR, 'Replicas: 2 current / 3 desired', PODS],
  ],
  ['apps/v1', 'StatefulSet', { replicas: 3, selector }, {}, [SELECTOR, 'Replicas: 3 desired | 0 total', PODS]],
  [
    'apps/v1',
    'Deployment',
    { replicas: 3, selector },
    { replicas: 4, updatedReplicas: 1, availableReplicas: 3, unavailableReplicas: 1 },
    [SELECTOR, 'Replicas: 3 desired | 1 updated | 4 total | 3 available | 1 unavailable'],
  ],
  [
    'batch/v1',
    'Job',
    { selector },
    { active: 2, ready: 1, failed: 1 },
    [SELECTOR, 'Pods Statuses: 2 Active (1 Ready) / 0 Succeeded / 1 Failed'],
  ],
  ['batch/v1', 'CronJob', {}, { active: [{ name: 'web-1' }] }, ['Last Schedule Time: <unset>', 'Active Jobs: web-1']],
  [
    'autoscaling/v2',
    'HorizontalPodAutoscaler',
    { scaleTargetRef: { kind: 'Deployment', name: 'web' }, metrics: [cpu] },
    { currentReplicas: 2, desiredReplicas: 4 },
    ['Reference: Deployment/web', 'Metrics: cpu: <unknown>/50%', 'Deployment pods: 2 current / 4 desired'],
  ],
  ['example.com/v1', 'Job', {}, {}, []],
];

for (const [apiVersion, kind, spec, status, lines] of table)
  test(`a ${kind} in ${apiVersion} is summarized like in kubectl`, (t) => {
    const object = { apiVersion, kind, metadata: { name: 'web', uid: 'own' }, spec, status };
    t.deepEqual(
      workloadLines(object, pods).map((line) => line.replace(/: +/, ': ')),
      lines,
    );
  });
