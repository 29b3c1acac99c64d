import test from 'ava';
import type { IngressProxyStatus } from '../../../../networking/proxy/ingress-proxy-status.js';
import type { ProbedEndpoint } from '../../../../networking/services/network-status.js';
import type { ApiReader } from '../../../../networking/trace/api-reader.js';
import { runUrlTrace } from '../../../../networking/trace/run-url-trace.js';
import { faultCondition } from '../../../../schemas/chaos/active-pod-faults.js';
import { FAULT_CONDITION } from '../../../../schemas/messages/chaos.js';
import { aService, anEndpointSlice, anIngress, routingTableOf } from '../../../harness/fixtures/ingress-fixtures.js';

const NOW_MS = Date.UTC(2026, 0, 1);
const ingress = anIngress(`
ingressClassName: troupe
rules: [{ host: a.example, http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 8080 } } } }] } }]`);

const statusWith = (pods: number): IngressProxyStatus => ({
  ...routingTableOf({
    ingresses: { 'shop/web': ingress },
    services: { 'shop/web': aService() },
    ends: [anEndpointSlice('shop/web', pods)],
  }),
  node: 'a',
  places: { 'http-80': ['127.0.0.1:80'] },
  taken: [],
  certificates: {},
  notes: [],
  refused: [],
});

const aPod = (conditions: object[] = [], app = 'web') => ({
  metadata: { name: 'web-1', namespace: 'shop', uid: '1', labels: { app } },
  spec: { nodeName: 'a', containers: [] },
  status: { phase: 'Running', podIP: '10.1.0.1', conditions },
});

const SHOP = {
  '/api/v1/namespaces/shop/services/web': {
    metadata: { name: 'web', namespace: 'shop' },
    spec: { selector: { app: 'web' }, ports: [{ name: 'http', port: 8_080 }] },
  },
  '/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices': { items: [] },
  '/api/v1/namespaces/shop/pods': { items: [aPod()] },
};

/** The user may read only `objects`. */
async function trace(status: IngressProxyStatus | undefined, objects: Readonly<Record<string, object>>) {
  const reader: ApiReader = {
    get: async <T>(path: string) => (objects[path] as T) ?? Promise.reject(new Error('forbidden')),
    codeOf: () => 403,
  };
  const result = await runUrlTrace(reader, status, { url: new URL('http://a.example/'), method: 'GET', nowMs: NOW_MS });
  const failures = result?.steps.flatMap(({ says, remedy }) => (remedy ? `${says} → ${remedy}` : []));
  return { ...result, failures: failures?.join('\n') ?? '' };
}

function traceProbed(outcomes: readonly ProbedEndpoint['outcome'][], objects: object = SHOP, more: object = {}) {
  const status = statusWith(outcomes.length);
  const ends = outcomes.map((outcome, index) => ({ address: `10.1.0.${index + 1}`, port: 3_000, outcome }));
  return trace(status, {
    ...objects,
    '/api/v1/nodes/a/edge': { ...status, tried: { 'shop.web.8080': ends }, ...more },
  });
}

test('a trace says that a pod serves only if the node has connected to every one', async (t) => {
  t.like(await traceProbed(['answers']), { serving: 'all', outcome: 'A pod serves the request.', failures: '' });
  t.like(await traceProbed(['answers', 'is silent']), { serving: 'some', outcome: 'Some requests may fail.' });
  const refused = await traceProbed(['refuses']);
  t.like(refused, { serving: 'none', outcome: 'It fails: 503.' });
  t.regex(refused.failures, /^web-1 \(10.1.0.1:3000\): nothing listens on that port → targetPort must/);
  t.regex((await traceProbed(['refuses'], {})).failures, /^10.1.0.1:3000: nothing listens/, 'pods may be unreadable');
});

test('a node of 0.3.0, which connects to nothing, leaves the outcome open', async (t) => {
  const result = await traceProbed(['answers'], SHOP, { tried: undefined });
  t.like(result, { serving: 'unknown', outcome: 'A pod may serve the request.' });
});

test('a trace names the chaos fault of a frozen pod, although the pod accepts connections', async (t) => {
  const withFault = (endsAtMs: number) => {
    const condition = faultCondition([{ id: 'a', action: 'freeze', description: 'frozen', endsAtMs }]);
    const pod = aPod([{ type: FAULT_CONDITION, status: 'True', ...condition }]);
    return traceProbed(['answers'], { ...SHOP, '/api/v1/namespaces/shop/pods': { items: [pod] } });
  };
  const result = await withFault(NOW_MS + 60_000);
  t.is(result.outcome, 'It fails: 504.');
  t.regex(result.failures, /^a chaos fault is active: pod web-1 is frozen until .* troupe chaos calm -n shop$/);
  t.like(await withFault(NOW_MS - 1_000), { serving: 'all' });
});

test("a trace fails while the application's responses do, but not for connections that succeed again", async (t) => {
  const after = (symptom: string) =>
    traceProbed(['answers'], SHOP, { failing: { 'shop.web.0.0': { status: 500, symptom, backend: 'shop/web:8080' } } });
  t.like(await after('application'), { serving: 'none', outcome: 'It fails: 500.' });
  t.like(await after('refused'), { serving: 'all' });
});

test('a trace names why the Service has no endpoint', async (t) => {
  const { failures } = await traceProbed([], { ...SHOP, '/api/v1/namespaces/shop/pods': { items: [aPod([], 'wbe')] } });
  t.regex(failures, /the selector app=web matches no pod → pod web-1 has app=wbe/);
});

test('a trace names an Ingress whose controller is absent, also if no proxy runs', async (t) => {
  const spec = { ingressClassName: 'traefik', rules: [{ host: 'a.example' }] };
  const objects = {
    '/apis/networking.k8s.io/v1/ingresses': { items: [{ metadata: { namespace: 'shop', name: 'web' }, spec }] },
    '/apis/networking.k8s.io/v1/ingressclasses': { items: [] },
    '/api/v1/pods': { items: [] },
  };
  for (const status of [undefined, { ...statusWith(1), listeners: [] }]) {
    const { serving, failures } = await trace(status, objects);
    t.is(serving, 'none');
    t.regex(failures, /^Ingress shop\/web has this host, but its IngressClass traefik does not exist → set its/);
  }
  t.is((await trace(undefined, {})).serving, undefined);
});
