import test from 'ava';
import { findUnreachableHosts } from '../../../../../features/problems/finder/unreachable-hosts.js';

async function causesOf(failure: string | undefined, mayListNodes: boolean): Promise<string[]> {
  const reports = await findUnreachableHosts(() => failure, { includes: async () => mayListNodes }, 0);
  return reports.map(({ finding }) => finding.cause);
}

test("a host that the gateway cannot reach is everyone's problem, but only administrators see its name", async (t) => {
  t.deepEqual(await causesOf(undefined, true), []);
  t.regex(String(await causesOf('host b cannot be reached', true)), /: host b cannot be reached\.$/);
  t.regex(String(await causesOf('host b cannot be reached', false)), /may be outdated\.$/);
});
