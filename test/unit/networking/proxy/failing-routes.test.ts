import test from 'ava';
import {
  type FailingRoute,
  failingRoutesOf,
  ROUTES_CONDITION,
  toRoutesCondition,
} from '../../../../networking/proxy/failing-routes.js';
import type { Node } from '../../../../schemas/meta/object.js';

const aRoute = (key: string): FailingRoute => ({
  source: `Ingress/${key}`,
  url: 'http://a.example/a;(b)',
  sinceMs: Date.UTC(2026, 0, 1),
  status: 503,
  symptom: 'refused',
  backend: 'shop/web:80',
});

const nodeWith = (condition: object, ready = 'True') =>
  ({
    status: {
      conditions: [
        { type: 'Ready', status: ready },
        { type: ROUTES_CONDITION, ...condition },
      ],
    },
  }) as Node;

test('the condition carries the failing routes, unless its node is not ready', (t) => {
  const routes = [aRoute('shop/a'), aRoute('shop/b')];
  t.deepEqual(failingRoutesOf(nodeWith(toRoutesCondition(routes))), routes);
  t.deepEqual(failingRoutesOf(nodeWith(toRoutesCondition(routes), 'Unknown')), []);
  t.deepEqual(failingRoutesOf(nodeWith(toRoutesCondition([]))), []);
  t.deepEqual(failingRoutesOf(nodeWith({ status: 'False', message: 'Ingress/a/b (x) since never' })), []);
});

test('the condition is bounded, and one namespace cannot crowd out another', (t) => {
  const many = Array.from({ length: 1_000 }, (_, index) => aRoute(`noisy/r${index}`));
  const listed = failingRoutesOf(nodeWith(toRoutesCondition([...many, aRoute('shop/web')])));
  t.is(listed.length, 30);
  t.true(listed.some(({ source }) => source === 'Ingress/shop/web'));
});
