/** The mutations of what expires or is renewed. The simulation of 400 days must detect each. */
import type { Mutation } from '../mutations.js';

const GUARDS = 'server/wiring/store-namespace-guards';
const NAMESPACES = 'actors/controllers/namespaces/namespace-controller';
const BUDGET = 'runtime/views/window-budget';
const WEBHOOKS = 'features/extensions/webhook-certificate-controller';
const SERVED = 'server/auth/served-certificates';
const FLEET_CA = 'fleet/state/fleet-ca';
const POD_CERTIFICATES = 'node-agent/volumes/certificates/pod-certificates';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['guards are swept only once', NAMESPACES, 'again(SWEEP_INTERVAL_MS)', 'done'],
  ['a restart ages guards', NAMESPACES, 'enqueue(SWEEP, SWEEP_INTERVAL_MS)', 'enqueue(SWEEP)'],
  ['guards are removed early', GUARDS, '> CLOSED_SWEEPS', '>= CLOSED_SWEEPS'],
  ['a terminating namespace loses its guards', GUARDS, 'uids.has(owner)', 'false'],
  ['a deleted CRD keeps its guard', GUARDS, 'await this.store.types()', '[]'],
  ['a deleted node keeps its guard', GUARDS, 'nodes.has(owner)', 'true'],
  ['a node loses its guard', GUARDS, 'nodes.has(owner)', 'false'],
  [
    'a deleted object keeps its delayed work',
    'runtime/reconcile/controller-runner',
    'this.#queue.cancelDelay(key)',
    '',
  ],
  ['a deleted node keeps its link', 'runtime/host/actor-host', 'isOrphan && activation.wasOrphan', 'false'],
  ['Events never expire', 'actors/controllers/cleanup/event-expiry', 'old.push(event)', ''],
  ['changes never expire', BUDGET, 'limits.windowAgeMs', 'Infinity'],
  ['changes expire early', BUDGET, 'limits.windowAgeMs', 'SWEEP_MS'],
  ['change windows have no budget', BUDGET, 'this.#bytes > this.bytesMax', 'false'],
  ["a busy type evicts a quiet one's changes", BUDGET, 'b.bytes > a.bytes', 'b.bytes < a.bytes'],
  ['the node index misses a binding', 'runtime/views/node-index', 'to !== undefined', 'false'],
  ['the node index keeps a deleted pod', 'runtime/views/node-index', 'keys?.delete(key)', 'false'],
  ['certificates are renewed only at a start', SERVED, 'await current.renew()', 'current'],
  ['pods keep the first CA', 'server/auth/publish-ca', "'root-ca-cert-publisher',", ''],
  ['the trust bundle keeps the first CA', 'server/auth/publish-ca', "'certificate-controller',", ''],
  ["a pod's token is not renewed", 'node-agent/volumes/token-cache', 'now < known.renewAtMs', 'true'],
  ["a webhook's certificate is not renewed", WEBHOOKS, '!isRenewalDue(old, this.#clock.now())', 'true'],
  ["a webhook's new CA is not trusted", WEBHOOKS, 'trusted.includes(ca)', 'true'],
  ["a webhook's old CA is dropped", WEBHOOKS, 'atob(caBundle)', "''"],
  ["a webhook's pods keep their certificate", WEBHOOKS, 'withCertificate(object, tls)', 'undefined'],
  [
    "a fleet's certificates are renewed only at a start",
    'fleet/supervisor/fleet-machine',
    'runDaily(clock,',
    '(clock,',
  ],
  ["a fleet's CA is not renewed", FLEET_CA, "'ca', days,", "'ca', { renewCa: 0 },"],
  ["a control-plane node's certificate is renewed late", FLEET_CA, "'leaf', days,", "'leaf', { renewLeaf: 0 },"],
  [
    'a polling worker keeps the first CA',
    'fleet/supervisor/control-plane-watch',
    'take(directory, facts, clock.now())',
    'false',
  ],
  [
    'a streaming worker keeps the first CA',
    'fleet/supervisor/update-stream',
    'apply(directory, facts, clock.now())',
    'false',
  ],
  [
    'a host does not store the renewed CA',
    'server/cluster/cluster-certificates',
    'records.putRecord(',
    "records[name.endsWith('/ca') ? 'putRecordIfAbsent' : 'putRecord'](",
  ],
  ['a gateway serves its first certificate', SERVED, 'server.renewCertificates(tlsOf(next))', ''],
  ['a kubeconfig keeps its first certificate', SERVED, 'served, next)', 'served, certificates)'],
  [
    'an idle ingress proxy keeps its certificate',
    'node-agent/ingress-proxy/ingress-proxy-reconciler',
    'this.#ownCertificate &&',
    'false &&',
  ],
  ["a pod's volumes are refreshed only once", 'node-agent/pod/mounted-volumes', 'retryMs !== undefined', 'false'],
  ["a pod's certificate is renewed late", POD_CERTIFICATES, '< current.refreshAtMs', '< current.expiresAtMs'],
  [
    "a member agent's token is renewed late",
    'features/federation/membership/built-in-agent',
    '(clock.now() + issued.expiresAtMs) / 2',
    'issued.expiresAtMs',
  ],
  [
    "Prometheus' token is not renewed",
    'features/monitoring/host/host-monitoring',
    'clock.after(CHECK_MS, checkPeriodically)',
    'timer',
  ],
];

export const agingMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `aging: ${name}`,
  module: `${module}.js`,
  find,
  replace,
}));
