import test from 'ava';
import { RequestMetrics } from '../../../gateway/request-metrics.js';

test('beyond the limit of series an error is still counted, and a deleted type frees its series', async (t) => {
  const metrics = new RequestMetrics();
  const types = Array.from({ length: 5_000 }, (_, i) => `kind${i}.example.com`);
  for (const type of types) metrics.observe('get', type, 200, 1);
  for (const type of ['pods', 'secrets']) metrics.observe('create', type, 500, 1);
  for (const type of types) metrics.forget(type);
  metrics.observe('get', 'pods', 200, 1);
  const totals = (await metrics.text()).match(/^apiserver_request_total\{.*/gm)!;
  t.is(totals.length, 2);
  t.regex(totals[0], /verb="POST".*code="500"\} 2$/);
  t.regex(totals[1]!, /resource="pods".*code="200"\} 1$/);
});
