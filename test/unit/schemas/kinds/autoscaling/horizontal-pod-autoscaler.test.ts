import test from 'ava';
import { horizontalPodAutoscaler as kind } from '../../../../../schemas/kinds/autoscaling/horizontal-pod-autoscaler.js';
import { horizontalPodAutoscalerV1 as v1 } from '../../../../../schemas/kinds/autoscaling/horizontal-pod-autoscaler-v1.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { created, NOW, problemsOf, reported } from '../problems.js';

const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
const cpu = (averageUtilization: number) => ({
  type: 'Resource',
  resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization } },
});
const memory = {
  type: 'Resource',
  resource: { name: 'memory', target: { type: 'AverageValue', averageValue: '1Gi' } },
};
const queue = {
  type: 'External',
  external: { metric: { name: 'queue' }, target: { type: 'Value', value: '30' } },
};
const anAutoscaler = (spec: object = {}) => ({ spec: { scaleTargetRef, maxReplicas: 5, ...spec } });

test('an HPA defaults to a CPU target, and a partial behavior gets defaults for both directions', (t) => {
  const { spec } = created(kind, anAutoscaler({ behavior: { scaleDown: { stabilizationWindowSeconds: 60 } } }));
  t.like(spec, { minReplicas: 1, metrics: [cpu(80)] });
  const twice = { type: 'Percent', value: 100, periodSeconds: 15 };
  t.deepEqual(spec.behavior, {
    scaleDown: { stabilizationWindowSeconds: 60, selectPolicy: 'Max', policies: [twice] },
    scaleUp: {
      stabilizationWindowSeconds: 0,
      selectPolicy: 'Max',
      policies: [{ type: 'Pods', value: 4, periodSeconds: 15 }, twice],
    },
  });
});

test('an invalid HPA is rejected with the Kubernetes errors', (t) => {
  t.deepEqual(problemsOf(kind, anAutoscaler()), []);
  t.deepEqual(problemsOf(kind, { spec: { scaleTargetRef: { kind: 'Deployment', name: 'a/b' }, minReplicas: 0 } }), [
    'spec.maxReplicas: Required value: must be set and greater than 0',
    'spec.scaleTargetRef.name: Invalid value: "a/b": may not contain \'/\'',
    'spec.scaleTargetRef.apiVersion: Invalid value: "": apiVersion must specify API group',
    'spec.metrics: Forbidden: must specify at least one Object or External metric to support scaling to zero replicas',
  ]);
  const odd = { type: 'Resource', pods: { metric: { name: 'rps' }, target: { type: 'AverageValue' } } };
  t.deepEqual(problemsOf(kind, anAutoscaler({ metrics: [odd, cpu(0)] })), [
    'spec.metrics[0].pods.target.averageValue: Required value: must specify a positive target averageValue',
    'spec.metrics[0].resource: Required value: must populate information for the given metric source',
    'spec.metrics[1].resource.target.averageUtilization: Invalid value: 0: must be greater than 0',
  ]);
});

test('the Targets column shows current and target values of the first two metrics', (t) => {
  const stored = created(kind, anAutoscaler({ metrics: [cpu(50), memory, queue] }));
  const currentMetrics = [{ type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: 20 } } }];
  const { next } = reported(kind, stored, { currentReplicas: 2, desiredReplicas: 2, currentMetrics });
  t.deepEqual(kind.cells(next, NOW), [
    'x',
    'Deployment/web',
    'cpu: 20%/50%, memory: <unknown>/1Gi + 1 more...',
    '1',
    5,
    2,
    '5m',
  ]);
});

test('autoscaling/v1 shows CPU utilization and round-trips all other fields through annotations', (t) => {
  const behavior = { scaleUp: { selectPolicy: 'Disabled' } };
  const stored = created(kind, anAutoscaler({ metrics: [queue, memory, cpu(50)], behavior }));
  const currentMetrics = [{ type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: 20 } } }];
  const conditions = [{ type: 'AbleToScale', status: 'True' }];
  const { next } = reported(kind, stored, { currentReplicas: 2, desiredReplicas: 2, currentMetrics, conditions });
  const shown = v1.conversion!.fromStored(next);
  t.is(shown.apiVersion, 'autoscaling/v1');
  t.deepEqual(shown['spec'], { scaleTargetRef, maxReplicas: 5, minReplicas: 1, targetCPUUtilizationPercentage: 50 });
  t.deepEqual(shown['status'], { currentReplicas: 2, desiredReplicas: 2, currentCPUUtilizationPercentage: 20 });
  const { annotations = {} } = shown.metadata;
  t.deepEqual(JSON.parse(annotations['autoscaling.alpha.kubernetes.io/metrics']!), [
    { type: 'External', external: { metricName: 'queue', targetValue: '30' } },
    { type: 'Resource', resource: { name: 'memory', targetAverageValue: '1Gi' } },
  ]);
  t.is(JSON.parse(annotations['autoscaling.alpha.kubernetes.io/behavior']!).ScaleUp.SelectPolicy, 'Disabled');
  t.deepEqual(JSON.parse(JSON.stringify(v1.conversion!.toStored(shown))), JSON.parse(JSON.stringify(next)));
});

test('an autoscaling/v1 HPA is stored as v2, and malformed conversion annotations are dropped', (t) => {
  const annotations = { 'autoscaling.alpha.kubernetes.io/metrics': '[{"type":5}]', mine: 'kept' };
  const sent = {
    kind: 'HorizontalPodAutoscaler',
    apiVersion: 'autoscaling/v1',
    metadata: { name: 'web', annotations },
    spec: { scaleTargetRef, maxReplicas: 3, targetCPUUtilizationPercentage: 70 },
  };
  const stored = v1.conversion!.toStored(sent as unknown as KubeObject);
  t.is(stored.apiVersion, 'autoscaling/v2');
  t.deepEqual(stored.metadata.annotations, { mine: 'kept' });
  t.deepEqual(stored['spec'], { scaleTargetRef, maxReplicas: 3, metrics: [cpu(70)] });
});
