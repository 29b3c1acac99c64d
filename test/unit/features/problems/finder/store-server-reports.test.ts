import test from 'ava';
import { StoreServerReports } from '../../../../../features/problems/finder/store-server-reports.js';

test('an unreachable store server is a problem since it was first seen, for those who may list nodes', async (t) => {
  let down = ['second'];
  const servers = new StoreServerReports({ unreachableServers: () => down });
  const findAt = async (nowMs: number, mayListNodes = true) =>
    (await servers.find({ includes: async () => mayListNodes } as never, nowMs)).map(
      ({ owner, finding }) => `${owner.name} ${finding.reason} ${finding.sinceMs}`,
    );
  t.deepEqual([await findAt(1), await findAt(2)], [['second StoreServerDown 1'], ['second StoreServerDown 1']]);
  t.deepEqual(await findAt(3, false), []);
  down = [];
  t.deepEqual(await findAt(4), []);
});
