import test from 'ava';
import { formatProxyStatus } from '../../../../../cli/commands/edge/status-view.js';
import { traceUrl } from '../../../../../networking/trace/trace-url.js';
import type { IngressProxyStatus } from '../../../../../networking/proxy/ingress-proxy-status.js';
import { aService, anIngress, routingTableOf, anEndpointSlice } from '../../../../harness/fixtures/ingress-fixtures.js';

const spec = `
ingressClassName: troupe
rules:
  - host: web.localhost
    http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 8080 } } } }] }
  - host: api.example
    http: { paths: [{ path: /v1, pathType: Exact, backend: { service: { name: idle, port: { number: 8080 } } } }] }`;

const table = routingTableOf({
  ingresses: { 'shop/web': anIngress(spec) },
  services: { 'shop/web': aService(), 'shop/idle': aService() },
  ends: [anEndpointSlice('shop/web', 2)],
});

const told: IngressProxyStatus = {
  ...table,
  node: 'a',
  places: { 'http-80': ['127.0.0.1:8080'], 'tls-443': [] },
  taken: [{ place: '127.0.0.1:8443', why: 'nginx (process 812) listens there, and keeps it' }],
  certificates: {},
  notes: [],
  refused: [],
  changedAt: '2026-01-01T00:00:00Z',
};

const cases: readonly (readonly [string, string, RegExp?])[] = [
  ['http://web.localhost:8080/x?y', 'A pod may serve the request.'],
  ['http://web.localhost/', 'It fails: connection refused.', /it listens on 127.0.0.1:8080/],
  ['https://web.localhost:8443/', 'It fails: connection refused.', /--edge-ports/],
  ['http://api.example:8080/v1', 'It fails: 503.', /kubectl get endpointslices -n shop/],
  ['http://api.example:8080/v1/x', 'It fails: 404.', /there are rules for \/v1 \(exactly\)/],
  ['http://other.example:8080/', 'It fails: 404.', /./],
];

for (const [url, outcome, remedy] of cases)
  test(`${url}: ${outcome}`, (t) => {
    const trace = traceUrl(told, new URL(url), 'GET');
    t.is(trace.outcome, outcome);
    const remedies = trace.steps.flatMap((step) => step.remedy ?? []).join();
    if (remedy) t.regex(remedies, remedy);
    else t.is(remedies, '');
  });

test('the status shows each rule once, port conflicts and a URL to open', (t) => {
  const lines = formatProxyStatus(told, Date.parse('2026-01-02T00:00:00Z'));
  t.deepEqual(lines, [
    'Node:         a, listening on 127.0.0.1:8080',
    'Last change:  2026-01-01T00:00:00Z',
    'Port in use:  127.0.0.1:8443: nginx (process 812) listens there, and keeps it',
    '',
    'HOST            PATH            BACKEND                                SOURCE',
    'web.localhost   /               shop/web:8080, 2 pods                  Ingress/shop/web',
    'api.example     /v1 (exactly)   shop/idle:8080, no pod is ready: 503   Ingress/shop/web',
    '',
    'Open          http://web.localhost:8080/',
  ]);
});
