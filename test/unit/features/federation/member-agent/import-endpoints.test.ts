import test from 'ava';
import { importEndpointsOf } from '../../../../../features/federation/member-agent/services/import-endpoints.js';

const ports = [{ name: '', protocol: 'TCP', port: 80 }];
const service = { type: 'ClusterSetIP', ports };

function obstaclesOf(readiness: readonly boolean[], isBarred = false): string[] {
  const endpoints = readiness.map((ready) => ({ addresses: ['10.1.0.2'], conditions: { ready } }));
  const ownSlices = [{ metadata: { name: 'db-1', uid: '1' }, addressType: 'IPv4', ports, endpoints }];
  const merged = { ...service, sources: [{ cluster: 'us', service }] };
  const { obstacles } = importEndpointsOf(merged as never, { self: 'us', isBarred, ownSlices, podRanges: [] } as never);
  return obstacles.map(({ reason, cluster }) => `${reason} ${cluster}`);
}

test('an import is not reachable without a ready endpoint, or in a cluster that is not permitted', (t) => {
  t.deepEqual(obstaclesOf([false, true]), []);
  t.deepEqual(obstaclesOf([]), ['NoEndpoints us']);
  t.deepEqual(obstaclesOf([false]), ['NoEndpoints us']);
  t.deepEqual(obstaclesOf([true], true), ['NotPermitted us']);
});
