import test from 'ava';
import { podDisruptionBudget as kind } from '../../../../../schemas/kinds/policy/pod-disruption-budget.js';

const aBudget = (spec: any, status?: any) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: {
    name: 'web',
    namespace: 'default',
    uid: 'u',
    resourceVersion: '1',
    creationTimestamp: '2026-01-01T00:00:00Z',
  },
  spec,
  status,
});

const texts = (spec: any) => kind.validate(aBudget(spec)).map(({ field, message }) => `${field}: ${message}`);

test('an invalid PodDisruptionBudget is rejected with the Kubernetes errors', (t) => {
  t.deepEqual(texts({ minAvailable: 1, selector: { matchLabels: { a: 'b' } } }), []);
  t.deepEqual(texts({ maxUnavailable: '50%' }), []);
  t.regex(
    texts({ minAvailable: 1, maxUnavailable: 1 })[0]!,
    /^spec: .*minAvailable and maxUnavailable cannot be both set$/,
  );
  t.deepEqual(texts({ minAvailable: -1 }), [
    'spec.minAvailable: Invalid value: -1: must be greater than or equal to 0',
  ]);
  t.deepEqual(texts({ maxUnavailable: '101%' }), [
    'spec.maxUnavailable: Invalid value: "101%": must not be greater than 100%',
  ]);
  t.is(texts({ maxUnavailable: 'many' }).length, 1);
  t.deepEqual(texts({ unhealthyPodEvictionPolicy: 'Never' }), [
    'spec.unhealthyPodEvictionPolicy: Unsupported value: "Never": supported values: "AlwaysAllow", "IfHealthyBudget"',
  ]);
});

test('the table columns match kubectl get pdb', (t) => {
  const nowMs = Date.UTC(2026, 0, 1, 0, 5);
  t.deepEqual(kind.cells(aBudget({ maxUnavailable: '50%' }, { disruptionsAllowed: 2 }), nowMs), [
    'web',
    'N/A',
    '50%',
    2,
    '5m',
  ]);
});
