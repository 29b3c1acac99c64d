import test from 'ava';
import { LoadShedder } from '../../../../gateway/fairness/load-shedder.js';

const PODS = '/api/v1/namespaces/default/pods';

function createShedder() {
  const clock = { nowMs: 0, monotonic: () => clock.nowMs };
  const shedder = new LoadShedder(clock);
  /** Returns the requests that were admitted. */
  const send = (count: number, token = 'greedy', method = 'POST', target = PODS) =>
    Array.from({ length: count }, () =>
      shedder.admit({ method, target, headers: { authorization: token }, body: undefined, identity: undefined }),
    ).filter((finish) => finish !== undefined);
  return { clock, shedder, send };
}

test('a burst is admitted, but a standing queue is not', (t) => {
  const { clock, shedder, send } = createShedder();
  const burst = send(3_000);
  t.is(burst.length, 3_000);
  clock.nowMs += 500;
  t.is(send(10).length, 0);
  t.regex(shedder.metricsText(), /^troupe_shed_requests_total\{class="write"\} 10$/m);
  for (const finish of burst) finish(201);
  t.is(send(1_000).length, 160);
});

test('a burst is bounded, and another is admitted after a calm period', (t) => {
  const { clock, send } = createShedder();
  const burst = send(20_000);
  t.is(burst.length, 10_000);
  for (const finish of burst) finish(201);
  clock.nowMs += 3_000;
  t.is(send(3_000).length, 3_000);
});

for (const [status, limit] of [
  [201, 1_000],
  [429, 160],
] as const)
  test(`after 1,000 responses with ${status} in half a second, ${limit} requests may be in progress`, (t) => {
    const { clock, send } = createShedder();
    const burst = send(1_000);
    clock.nowMs += 500;
    t.is(send(1).length, 0);
    for (const finish of burst) finish(status);
    clock.nowMs += 500;
    t.is(send(5_000).length, limit);
  });

test("a flood of creates blocks neither other clients nor the same client's other requests", (t) => {
  const { clock, send } = createShedder();
  send(1_000);
  clock.nowMs += 500;
  t.is(send(1).length, 0);
  t.is(send(1_000, 'other').length, 80);
  t.is(send(1, 'greedy', 'GET').length, 1);
  t.is(send(1, 'greedy', 'DELETE', `${PODS}/a`).length, 1);
  t.is(send(1, 'greedy', 'POST', `${PODS}/a/eviction`).length, 1);
  t.is(send(1, 'greedy', 'PUT', '/apis/coordination.k8s.io/v1/namespaces/default/leases/a').length, 1);
});

test('watches are not limited', (t) => {
  const { clock, send } = createShedder();
  send(1_000, 'greedy', 'GET');
  clock.nowMs += 500;
  t.is(send(1, 'greedy', 'GET', `${PODS}?watch=false`).length, 0);
  t.is(send(1, 'greedy', 'GET', `${PODS}?limit=1&watch=true`).length, 1);
});
