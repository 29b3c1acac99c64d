/** Which alerts must and must not fire. Each function rejects with what it saw instead. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { alertRules } from '../../../../features/monitoring/host/alert-rules.js';
import { eventually } from '../../../harness/deadlines.js';
import type { Fault } from '../../../harness/problems/faults.js';
import type { RuleGroup } from './mixin.js';
import type { MonitoredFleet } from './monitored-fleet.js';
import type { Labels } from './prometheus-api.js';

const ALERT_MS = 300_000;
const REAL_TIME_ALERT_MS = 1_500_000;
const POLL_MS = 5_000;

/** Copies of Troupe's rules that wait 30 s instead of up to 15 minutes. Their alerts have `source="quick"`. */
export const quickRules = (): RuleGroup[] =>
  alertRules().groups.map(({ name, rules }) => ({
    name: `quick-${name}`,
    rules: rules.map((rule) => ({ ...rule, for: rule.for && '30s', labels: { ...rule.labels, source: 'quick' } })),
  }));

const describe = ({ alertname, source = 'troupe', namespace, instance }: Labels): string =>
  `${alertname} (${source}, ${namespace ?? instance})`;

/** Neither Troupe's rules nor the mixin's have fired, and none is about to. */
export async function expectNoAlerts({ prometheus }: MonitoredFleet): Promise<void> {
  await eventually(async () =>
    assert.deepEqual(
      (await prometheus.alerts()).map(({ labels }) => describe(labels)),
      [],
    ),
  );
  const fired = await prometheus.query('last_over_time(ALERTS{alertstate="firing",source!="quick"}[1h])');
  assert.deepEqual(
    fired.map(({ metric }) => describe(metric)),
    [],
  );
}

/**
 * Waits until the fault's rule is active and Alertmanager has received the alert of its quick copy. With `isRealTime`,
 * Alertmanager must receive that of the rule itself.
 */
export async function expectAlert(
  { prometheus, context }: MonitoredFleet,
  fault: Fault,
  isRealTime: boolean,
): Promise<string> {
  const isAbout = ({ namespace, node }: Labels) =>
    fault.namespace ? namespace === fault.namespace : node === context.node.name;
  const from =
    (source?: string) =>
    ({ labels }: { labels: Labels }) =>
      labels['alertname'] === fault.alert && labels['source'] === source && isAbout(labels);
  for (const endMs = performance.now() + (isRealTime ? REAL_TIME_ALERT_MS : ALERT_MS); ; await pause(POLL_MS)) {
    const [active, received] = await Promise.all([prometheus.alerts(), prometheus.received()]);
    const related = [
      ...new Set(active.filter(({ labels }) => isAbout(labels)).map(({ labels }) => labels['alertname'])),
    ];
    if (active.some(from()) && received.some(from(isRealTime ? undefined : 'quick')))
      return `active: ${related.join(', ')}`;
    assert.ok(performance.now() < endMs, `${fault.alert} did not fire; active are ${related.join(', ') || 'none'}`);
  }
}

/** Makes writes fail with 500 across two scrapes, without which the error budget's rules have no input. */
export async function failSomeWrites({ k, prometheus }: MonitoredFleet): Promise<void> {
  const webhook = {
    name: 'absent.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { service: { namespace: 'default', name: 'absent' } },
    objectSelector: { matchLabels: { refused: 'true' } },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
  };
  const kind = 'ValidatingWebhookConfiguration';
  await k.apply({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind,
    metadata: { name: 'absent' },
    webhooks: [webhook],
  });
  const refused = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { generateName: 'refused-', labels: { refused: 'true' } },
  };
  await eventually(async () => {
    await k.run('create -f -', { input: JSON.stringify(refused) });
    await pause(POLL_MS);
    assert.equal(
      (await prometheus.query('sum(rate(apiserver_request_total{verb="POST",code="500"}[1m])) > 0')).length,
      1,
    );
  });
  await k.ok(`delete ${kind} absent`);
}
