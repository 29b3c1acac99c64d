/** The mutations of what expires or is renewed. The simulation of 400 days must detect each. */
import type { Mutation } from '../mutations.js';

const GUARDS = 'server/wiring/store-namespace-guards';
const NAMESPACES = 'actors/controllers/namespaces/namespace-controller';
const BUDGET = 'runtime/views/window-budget';
const WEBHOOKS = 'features/extensions/webhook-certificate-controller';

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
  ['Events never expire', 'actors/controllers/cleanup/event-expiry', 'expired.push(entry)', ''],
  ['changes never expire', BUDGET, 'limits.windowAgeMs', 'Infinity'],
  ['changes expire early', BUDGET, 'limits.windowAgeMs', 'SWEEP_MS'],
  ['change windows have no budget', BUDGET, 'this.#bytes > this.bytesMax', 'false'],
  ["a busy type evicts a quiet one's changes", BUDGET, 'b.bytes > a.bytes', 'b.bytes < a.bytes'],
  ['the node index misses a binding', 'runtime/views/node-index', 'to !== undefined', 'false'],
  ['the node index keeps a deleted pod', 'runtime/views/node-index', 'keys?.delete(key)', 'false'],
  ['certificates are renewed only at a start', 'server/auth/served-certificates', 'await current.renew()', 'current'],
  ['pods keep the first CA', 'server/auth/publish-ca', "'root-ca-cert-publisher',", ''],
  ['the trust bundle keeps the first CA', 'server/auth/publish-ca', "'certificate-controller',", ''],
  ["a pod's token is not renewed", 'node-agent/volumes/token-cache', 'now < known.renewAtMs', 'true'],
  ["a webhook's certificate is not renewed", WEBHOOKS, '!isRenewalDue(old, this.#clock.now())', 'true'],
  ["a webhook's new CA is not trusted", WEBHOOKS, 'trusted.includes(ca)', 'true'],
  ["a webhook's old CA is dropped", WEBHOOKS, 'atob(caBundle)', "''"],
  ["a webhook's pods keep their certificate", WEBHOOKS, 'withCertificate(object, tls)', 'undefined'],
];

export const agingMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `aging: ${name}`,
  module: `${module}.js`,
  find,
  replace,
}));
