import test from 'ava';
import { reportUnsupportedHosts } from '../../../../../features/problems/finder/unsupported-host-reports.js';

test('a host that is too old is reported only to those who may list nodes', async (t) => {
  const hosts = [{ host: 'old', forMs: 5_000 }];
  const report = (mayListNodes: boolean) =>
    reportUnsupportedHosts(hosts, { includes: async () => mayListNodes }, 60_000);
  t.like(await report(true), [{ finding: { reason: 'HostOutdated', sinceMs: 55_000 } }]);
  t.deepEqual(await report(false), []);
});
