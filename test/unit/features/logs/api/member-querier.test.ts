import test from 'ava';
import { skippedMemberWarnings } from '../../../../../features/logs/api/member-querier.js';
import { Query } from '../../../../../gateway/query.js';

const warningsOf = (query: string, others: readonly string[]): string[] =>
  skippedMemberWarnings({ query: new Query(query) }, { others } as never);

test('a query names the members that it skips, unless the user has chosen nodes', (t) => {
  t.regex(warningsOf('namespace=shop', ['us', 'eu']).join(), /namespace shop does not use now: eu, us; .*kubeconfig/);
  t.deepEqual(warningsOf('namespace=shop', []), []);
  t.deepEqual(warningsOf('namespace=shop&node=asia', ['eu']), []);
});
