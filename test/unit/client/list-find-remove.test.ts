import test from 'ava';
import type { Call, ClusterClient } from '../../../client/cluster-client.js';
import { ServerError } from '../../../client/server-error.js';
import { stubClient } from '../../harness/stage/stub-client.js';

const NAMES = ['a', 'b', 'c', 'd', 'e'];

const failingWith = (code: number): ClusterClient => stubClient(() => Promise.reject(new ServerError({ code })));

/** Serves `NAMES`. The token of the third page is expired the first `expiries` times. */
function aCollection(expiries: number): { client: ClusterClient; queries: Call['query'][] } {
  const queries: Call['query'][] = [];
  const client = stubClient((_method, _where, { query }) => {
    queries.push(query);
    const from = Number(query?.['continue'] ?? 0);
    if (from === 4 && expiries-- > 0) throw new ServerError({ code: 410, reason: 'Expired' });
    const to = from + Number(query?.['limit']);
    const items = NAMES.slice(from, to).map((name) => ({ metadata: { name } }));
    return { items, metadata: to < NAMES.length ? { continue: String(to) } : {} };
  });
  return { client, queries };
}

const listNames = async (client: ClusterClient): Promise<string[]> =>
  (await client.list('/api/v1/pods', { labelSelector: 'app' }, { pageItems: 2 })).map(({ metadata }) => metadata.name);

test('a list reads every page with the same selector', async (t) => {
  const { client, queries } = aCollection(0);
  t.deepEqual(await listNames(client), NAMES);
  t.deepEqual(
    queries,
    [undefined, '2', '4'].map((token) => ({ labelSelector: 'app', limit: '2', continue: token })),
  );
});

test('a list whose continue token expires still has each object once', async (t) => {
  t.deepEqual(await listNames(aCollection(2).client), NAMES);
});

test('a list fails if its tokens keep expiring, or if there is no last page', async (t) => {
  await t.throwsAsync(listNames(aCollection(Infinity).client), { message: /Expired/ });
  const endless = stubClient(() => ({ items: null, metadata: { continue: 'again' } }));
  await t.throwsAsync(listNames(endless), { message: /no last one/ });
});

test('only a 404 means that an object does not exist', async (t) => {
  t.is(await failingWith(404).find('/pod'), undefined);
  t.false(await failingWith(404).remove('/pod'));
  await t.throwsAsync(failingWith(403).find('/pod'));
  await t.throwsAsync(failingWith(403).remove('/pod'));
  await t.throwsAsync(failingWith(404).list('/pods'));
});

test('a deletion sends its preconditions, and takes a replaced object for gone but not a changed one', async (t) => {
  const preconditions = { uid: '1' };
  const client = stubClient((method, _where, { body }) =>
    t.deepEqual([method, body], ['DELETE', { kind: 'DeleteOptions', apiVersion: 'v1', preconditions }]),
  );
  t.true(await client.remove('/pod', { preconditions }));
  t.false(await failingWith(409).remove('/pod', { preconditions }));
  await t.throwsAsync(failingWith(409).remove('/pod', { preconditions: { uid: '1', resourceVersion: '7' } }));
  await t.throwsAsync(failingWith(409).remove('/pod'));
});
