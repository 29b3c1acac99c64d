/**
 * Runs the ingress-controller-conformance scenarios against the routing table. test/integration/ingress/ingress-proxy.test.ts
 * runs them against HAProxy.
 */
import test from 'ava';
import { outcomeOf } from '../../../harness/fixtures/ingress-fixtures.js';
import {
  defaultBackendTable,
  hostRulesTable,
  unknownClassTable,
  PODS,
  scenarios,
  scenarioTitle,
} from '../../../harness/cluster/ingress-scenarios.js';

for (const scenario of scenarios)
  test(scenarioTitle(scenario), (t) => t.is(outcomeOf(scenario.table, scenario.request), scenario.outcome));

test('all pods of a backend are endpoints', (t) => {
  t.is(defaultBackendTable.pools['t.echo.8080']!.ends.length, PODS);
});

test('an Ingress with an unknown class is not served', (t) => {
  t.deepEqual(unknownClassTable.listeners, []);
});

test('https://foo.bar.com has a certificate', (t) => {
  const { serves } = hostRulesTable.listeners[1]!;
  t.deepEqual(serves.protocol === 'TLS' && serves.names.map(({ name }) => name), ['foo.bar.com']);
});
