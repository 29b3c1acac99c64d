import test from 'ava';
import { RequestCounts } from '../../../../../node-agent/ingress-proxy/requests/request-counts.js';
import { RouteMonitor } from '../../../../../node-agent/ingress-proxy/requests/route-monitor.js';
import { aService, anEndpointSlice, anIngress, routingTableOf } from '../../../../harness/fixtures/ingress-fixtures.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const ingress = anIngress(`
ingressClassName: troupe
rules: [{ host: a.example, http: { paths: [{ path: /api, pathType: Prefix, backend: { service: { name: api, port: { number: 8080 } } } }] } }]`);

const tableWith = (pods: number, service = aService()) =>
  routingTableOf({
    ingresses: { 'shop/web': ingress },
    services: { 'shop/api': service },
    ends: [anEndpointSlice('shop/api', pods)],
  });

const POD = '10.1.0.1:3000';
const OK = `200 ${POD} --`;
const REFUSED = `503 ${POD} SC`;

function aMonitor(table = tableWith(1)) {
  const clock = new ManualClock();
  const monitor = new RouteMonitor(clock, { 80: 8_000 }, () => {});
  const counts = new RequestCounts((request) => monitor.record(request));
  monitor.setTable(table);
  /** Logs each of the answers (`STATUS SERVER TERMINATION`) once per interval, and returns the failing routes. */
  async function send(seconds: number, answers: readonly string[], everySeconds = 1) {
    for (let passed = 0; passed < seconds; passed += everySeconds) {
      for (const [status, ...rest] of answers.map((answer) => answer.split(' ')))
        counts.record(`10.0.0.1 - - [now] "GET /api HTTP/1.1" ${status} 1 "" "" 5 shop.web.0.0 ${rest.join(' ')}\n`);
      await clock.advance(everySeconds * 1_000);
    }
    return [...monitor.failing.values()];
  }
  return { clock, monitor, send };
}

test('a rule whose requests mostly fail is reported within a minute, with its URL and cause', async (t) => {
  const { clock, send } = aMonitor();
  await send(600, [OK]);
  const sinceMs = clock.now();
  t.deepEqual(await send(20, [REFUSED, REFUSED, OK]), []);
  const [source, url] = ['Ingress/shop/web', 'http://a.example:8000/api'];
  t.deepEqual(await send(20, [REFUSED, REFUSED, OK]), [
    { source, url, sinceMs, status: 503, symptom: 'refused', backend: 'shop/api:8080' },
  ]);
});

for (const [answer, symptom] of [
  [`503 ${POD} sC`, 'unreachable'],
  [`504 ${POD} sH`, 'timeout'],
  [`502 ${POD} SH`, 'broken'],
  [`500 ${POD} --`, 'application'],
] as const)
  test(`the log's "${answer}" is the symptom ${symptom}, also with one request a minute`, async (t) => {
    t.like(await aMonitor().send(180, [answer], 60), [{ symptom }]);
  });

for (const [title, answers] of [
  ["an application's 4xx", [`404 ${POD} --`]],
  ['a minority of errors', [REFUSED, OK, OK]],
  ['a rate limit, or a Service without endpoints', ['503 <NOSRV> LR']],
] as const)
  test(`${title} is not reported`, async (t) => {
    t.deepEqual(await aMonitor().send(300, answers), []);
  });

test("the proxy's redirects to HTTPS do not hide failures", async (t) => {
  t.is((await aMonitor().send(40, ['308 <NOSRV> LR', REFUSED])).length, 1);
});

test('a backend that the proxy cannot serve is reported with the reason', async (t) => {
  const { send } = aMonitor(tableWith(0, aService({ type: 'ExternalName' })));
  t.like(await send(40, ['503 <NOSRV> LR']), [{ symptom: 'proxy', backend: 'external-name' }]);
});

test('a short outage is not reported, however many requests fail', async (t) => {
  const { send } = aMonitor();
  await send(15, Array(100).fill(REFUSED));
  for (let period = 0; period < 10; period++) t.deepEqual(await send(10, [OK]), []);
});

test('a report ends after one success, with other endpoints, or when it is old, and leaves no timer', async (t) => {
  const { clock, monitor, send } = aMonitor();
  t.is((await send(60, [REFUSED])).length, 1);
  await send(1, [OK]);
  t.deepEqual(await send(20, []), []);
  t.is((await send(20, [REFUSED])).length, 1);
  monitor.setTable(tableWith(1));
  t.is((await send(60, [])).length, 1, 'an equal table changes nothing');
  monitor.setTable(tableWith(2));
  t.deepEqual(await send(10, []), []);
  t.is((await send(10, [REFUSED])).length, 1);
  t.deepEqual(await send(400, []), []);
  t.is(clock.nextMs(), undefined);
});

test('the report of a deleted rule ends', async (t) => {
  const { monitor, send } = aMonitor();
  t.is((await send(60, [REFUSED])).length, 1);
  monitor.setTable(routingTableOf({ ingresses: {} }));
  t.deepEqual(await send(10, [REFUSED]), []);
});
