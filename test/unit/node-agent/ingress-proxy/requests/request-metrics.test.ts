import test from 'ava';
import { RequestCounts } from '../../../../../node-agent/ingress-proxy/requests/request-counts.js';
import { readRequest } from '../../../../../node-agent/ingress-proxy/requests/request-line.js';
import { requestMetrics } from '../../../../../node-agent/ingress-proxy/requests/request-metrics.js';
import { anIngress, aService, routingTableOf } from '../../../../harness/fixtures/ingress-fixtures.js';

const table = routingTableOf({
  ingresses: {
    'shop/web': anIngress(`
ingressClassName: troupe
rules: [{ host: a.example, http: { paths: [{ path: /api, pathType: Prefix, backend: { service: { name: api, port: { number: 8080 } } } }] } }]`),
  },
  services: { 'shop/api': aService() },
});

const line = (request: string, status: number, ms: number, rule = 'shop.web.0.0') =>
  `10.0.0.1 - - [23/Dec/2026:04:38:10 +0000] "${request}" ${status} 612 "" "curl/8 a b" ${ms} ${rule} 10.1.0.1:3000 --\n`;

test('an access log line yields the rule, method, status, size and duration of a request', (t) => {
  t.deepEqual(readRequest(line('GET /api?x=#22 HTTP/1.1', 200, 12).trim()), {
    rule: 'shop.web.0.0',
    method: 'GET',
    status: '200',
    bytes: 612,
    seconds: 0.012,
    server: '10.1.0.1:3000',
    termination: '--',
  });
  t.is(readRequest(line('<BADREQ>', 400, -1).trim()), undefined);
});

test('request metrics use ingress-nginx names, are labelled by host and route, and omit removed rules', (t) => {
  const counts = new RequestCounts();
  counts.record(
    line('GET /api HTTP/1.1', 200, 12) + line('GET /api HTTP/1.1', 200, 700) + line('FOO / HTTP/1.1', 404, 0, '-'),
  );
  counts.record(line('GET / HTTP/1.1', 200, 1, 'shop.old.0.0'));
  const text = requestMetrics(table, counts, new Map([['a.example', 1_800_000_000]]));
  const own = 'namespace="shop",ingress="web",service="api",host="a.example",path="/api"';
  const none = 'namespace="",ingress="",service="",host="_",path=""';
  for (const wanted of [
    `nginx_ingress_controller_requests{${own},method="GET",status="200"} 2`,
    `nginx_ingress_controller_requests{${none},method="OTHER",status="404"} 1`,
    `nginx_ingress_controller_request_duration_seconds_bucket{${own},le="0.01"} 0`,
    `nginx_ingress_controller_request_duration_seconds_bucket{${own},le="0.025"} 1`,
    `nginx_ingress_controller_request_duration_seconds_bucket{${own},le="1"} 2`,
    `nginx_ingress_controller_request_duration_seconds_sum{${own}} 0.712`,
    'nginx_ingress_controller_ssl_expire_time_seconds{host="a.example"} 1800000000',
  ])
    t.true(text.split('\n').includes(wanted), `${wanted}\n${text}`);
  t.false(text.includes('old'));
});

test('a rule shared by several hosts gets the host label _, and rules with equal labels share a series', (t) => {
  const path = { kind: 'prefix', value: '/api' } as const;
  const action = { kind: 'answer', status: 404, reason: 'no-route' } as const;
  const [one, two, wide] = ['one', 'two', 'wide'].map((id) => ({ id, source: 'HTTPRoute/shop/web', path, action }));
  const hosts = [
    { name: 'a.example', rules: [one!, two!, wide!] },
    { name: 'b.example', rules: [wide!] },
  ];
  const counts = new RequestCounts();
  for (const [rule, ms] of Object.entries({ one: 1, two: 700, wide: 1 }))
    counts.record(line('GET /api HTTP/1.1', 200, ms, rule));
  const listeners = [
    { id: 'http-80', port: 80, serves: { protocol: 'HTTP', hosts } as const },
    { id: 'http-81', port: 81, serves: { protocol: 'HTTP', hosts } as const },
  ];
  const lines = requestMetrics({ listeners, pools: {}, certificates: {} }, counts, new Map()).split('\n');
  const labelsFor = (host: string) => `namespace="shop",ingress="web",service="",host="${host}",path="/api"`;
  const name = 'nginx_ingress_controller_request';
  for (const wanted of [
    `${name}s{${labelsFor('a.example')},method="GET",status="200"} 2`,
    `${name}s{${labelsFor('_')},method="GET",status="200"} 1`,
    `${name}_duration_seconds_bucket{${labelsFor('a.example')},le="0.005"} 1`,
    `${name}_duration_seconds_count{${labelsFor('a.example')}} 2`,
    `nginx_ingress_controller_response_size_sum{${labelsFor('a.example')}} 1224`,
  ])
    t.true(lines.includes(wanted), `${wanted}\n${lines.join('\n')}`);
  const series = lines.filter((text) => text && !text.startsWith('#')).map((text) => text.replace(/ \S+$/, ''));
  t.is(new Set(series).size, series.length);
});

test('a backend that returns arbitrary status codes creates a bounded number of series', (t) => {
  const counts = new RequestCounts();
  for (let status = 100; status < 1_000; status++) counts.record(line('GET / HTTP/1.1', status, 1, 'strange'));
  t.true(counts.answers.size < 100);
  t.is(counts.answers.get('strange GET 404'), 1);
  t.is(counts.answers.get('strange GET 9xx'), 100);
});
