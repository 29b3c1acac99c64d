import test from 'ava';
import { findInHelmChart } from '../../../../../features/problems/finder/helm-findings.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';

function unknownFor(reason: string): KubeObject {
  const ready = { type: 'Ready', status: 'Unknown', reason, message: 'no', lastTransitionTime: '2026-01-01T00:00:00Z' };
  return { metadata: { namespace: 'shop', name: 'app' }, status: { conditions: [ready] } } as unknown as KubeObject;
}

test('a HelmChart whose members do not answer is reported after a while, and a suspended one is not', (t) => {
  t.like(findInHelmChart(unknownFor('PlacementUnknown')), [{ reason: 'HelmChartFailed', graceMs: 900_000 }]);
  t.deepEqual(findInHelmChart(unknownFor('Suspended')), []);
});
