import test from 'ava';
import { StoreServerReports } from '../../../../../features/problems/finder/store-server-reports.js';

test('an unreachable store server is a problem since it was first seen, for those who may list nodes', async (t) => {
  let down = ['second'];
  const servers = new StoreServerReports({ unreachableServers: () => down });
  const findAt = async (nowMs: number, mayListNodes = true) =>
    (await servers.findUnreachable({ includes: async () => mayListNodes } as never, nowMs)).map(
      ({ owner, finding }) => `${owner.name} ${finding.reason} ${finding.sinceMs}`,
    );
  t.deepEqual([await findAt(1), await findAt(2)], [['second StoreServerDown 1'], ['second StoreServerDown 1']]);
  t.deepEqual(await findAt(3, false), []);
  down = [];
  t.deepEqual(await findAt(4), []);
});

test('a store that rejects writes is a problem for as long as it does', (t) => {
  let warnings = ['the store is full: free disk space'];
  const servers = new StoreServerReports({ writeWarnings: () => warnings });
  servers.findRejections(1);
  t.like(servers.findRejections(2), [{ finding: { sinceMs: 1, advice: 'The store is full: free disk space.' } }]);
  warnings = [];
  t.deepEqual(servers.findRejections(3), []);
});
