import test from 'ava';
import { testRoutePattern } from '../../../../networking/proxy/test-route-pattern.js';

const path = `/${'a'.repeat(50)}!`;

test('a pattern that would backtrack forever is matched, or refused if it needs backtracking', (t) => {
  t.false(testRoutePattern('^/([a-z]+/?)+$', path));
  for (const source of ['^/(?!x)([a-z]+/?)+$', '^/(?!x)(a|a)*$', `^/(?!x)${'a*'.repeat(20)}$`])
    t.throws(() => testRoutePattern(source, path), { message: /may take too long/ });
});

test('the usual lookaheads of Ingresses are matched', (t) => {
  for (const source of ['^(?:/(?!api|admin)(.*))', '^(?:/((?!api).)*$)']) {
    t.true(testRoutePattern(source, path, true));
    t.false(testRoutePattern(source, '/API/users', true));
  }
});
