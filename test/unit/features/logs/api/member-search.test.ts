import test from 'ava';
import { memberSearch } from '../../../../../features/logs/api/member-search.js';
import type { Search } from '../../../../../features/logs/api/search-past.js';
import { logTimeOf } from '../../../../../schemas/logs/log-run.js';

const lineAt = (timeMs: number) => ({
  kind: 'Line',
  namespace: 'shop',
  pod: 'db',
  node: 'a',
  text: '',
  time: logTimeOf(timeMs),
});

function searchWith(grants: readonly object[] | undefined): Search {
  const own = { query: { scope: { namespace: 'shop', grants } } } as unknown as Search;
  return memberSearch({ deps: { nodeStreams: {} } } as never, { createdMs: 5_000 } as never, own);
}

test("a RoleBinding gives no access to a member's lines from before the hub's namespace was created", (t) => {
  const lines = [lineAt(4_999), lineAt(5_000)] as never;
  const [team, administrator] = [searchWith([{ namespace: 'shop', uid: 'second' }]), searchWith(undefined)];
  t.is(team.query.since, logTimeOf(5_000));
  t.is(team.stamp!('eu', lines).length, 1);
  t.is(administrator.query.since, undefined);
  t.is(administrator.stamp!('eu', lines).length, 2);
});
