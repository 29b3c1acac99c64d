import test from 'ava';
import { requiredPrefixOf, stepCostOf } from '../../../../node-agent/ingress-proxy/haproxy/pattern-cost.js';

test('ordinary patterns cost a few readings of the text', (t) => {
  for (const pattern of [
    '/api(/|$)(.*)',
    '/(en|de|fr|es)/(docs|blog|shop)/(.*)\\.(css|js|json|png)$',
    '(?i)/(?!admin)(?<id>[[:alnum:]()|\\]]{8})(/[^/]+)*',
    '/\\Q(a|\\E[]x]+?',
  ]) {
    const [, linear, square] = stepCostOf(pattern)!;
    t.true(linear <= 5 && square === 0, pattern);
  }
});

test('a repeated group that can read the text in each round has a quadratic cost', (t) => {
  for (const pattern of ['(.*x|a)*', '(\\x{61}+x|a)*', '((?!.*x)a)++']) t.true(stepCostOf(pattern)![2] > 0, pattern);
});

test('patterns whose backtracking PCRE would not count have no bound', (t) => {
  const repeated = ['(a|A)', '(|)', '(a|ab)', '(x?a|a)', '(a|a[)(]?)', '(?=a)?', '('].map((part) => part.repeat(30));
  const unsupported = ['(*napla:a)', '(a(?1))', '(a)\\g<1>', '(?x)a', '(a)(?#)*', '(a)\\E*', '(a)\\Q\\E*', '[[:<:]]?'];
  for (const pattern of [...repeated, ...unsupported, '(((((a|a){2}){2}){2}){2}){2}', 'a)|(b', '('.repeat(100_000)])
    t.is(stepCostOf(pattern), undefined, pattern.slice(0, 40));
});

test('a required prefix holds for every alternative, and omits optional characters', (t) => {
  for (const pattern of ['/api(/|$)', '/apis?', '/apis{0}', '(?:^/api.*)$']) t.is(requiredPrefixOf(pattern), '/api');
  for (const pattern of ['/a|/b', '/a[(]|/b[)]', '(?:/a|/b)$', '(?:/a)?(/b)$'])
    t.is(requiredPrefixOf(pattern), undefined);
});
