import test from 'ava';
import { fillQuery, readQueryResponse } from '../../../../../actors/controllers/autoscaling/built-in/promql.js';

test("an autoscaler's selector stays text in the query", (t) => {
  const fill = (matchLabels: Record<string, string>, query = 'm{ns="$namespace",$selector}') =>
    fillQuery(query, 'shop', { matchLabels });
  t.is(fill({ a: '"} or $namespace' }), 'm{ns="shop",a="\\"} or $namespace"}');
  for (const key of ['__name__', 'a="b",c'])
    t.throws(() => fill({ [key]: 'x' }), { message: /not a Prometheus label name/ });
  t.throws(() => fill({ a: 'b' }, 'm'), { message: /has no \$selector/ });
});

test('an empty, infinite or failed result is an error', (t) => {
  const vector = (...values: string[]) =>
    JSON.stringify({ data: { resultType: 'vector', result: values.map((value) => ({ value: [0, value] })) } });
  t.deepEqual(readQueryResponse(200, vector('1', '2.5')), [1, 2.5]);
  t.throws(() => readQueryResponse(200, vector()), { message: /no series/ });
  t.throws(() => readQueryResponse(200, vector('+Inf')), { message: /infinite/ });
  t.throws(() => readQueryResponse(400, '{"error":"parse error"}'), { message: /400: parse error/ });
  t.throws(() => readQueryResponse(200, '<html>'), { message: /no query result/ });
});
