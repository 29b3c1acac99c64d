/** Log searches across the monitored fleet, whose third machine only dials out. */
import assert from 'node:assert/strict';
import { eventually } from '../../../harness/deadlines.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { GREETING, SHOP } from './healthy-shop.js';
import type { MonitoredFleet } from './monitored-fleet.js';

async function findNodes({ troupe }: MonitoredFleet, ...args: readonly string[]): Promise<string[]> {
  const { code, stdout, stderr } = await troupe('logs', ...args, '-o', 'json');
  assert.equal(code, 0, stderr);
  const items = stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as { kind: string; node: string });
  return [...new Set(items.filter(({ kind }) => kind === 'Line').map(({ node }) => node))].sort();
}

export function expectLogsOfAllNodes(fleet: MonitoredFleet): Promise<void> {
  return eventually(async () => {
    assert.deepEqual(await findNodes(fleet, 'ds/agent', '-n', SHOP, '--grep', GREETING), ['m1', 'm2', 'm3']);
    assert.deepEqual(await findNodes(fleet, '--system', '--grep', 'starting node'), ['m1', 'm2', 'm3']);
    assert.deepEqual(await findNodes(fleet, '--events', '-n', SHOP, '--grep', 'Started'), ['m1']);
  });
}

export function expectCollectorFiles({ hub }: MonitoredFleet): Promise<void> {
  return eventually(() =>
    assert.match(shell(hub, `cat /var/log/pods/${SHOP}_agent-*/agent/0.log`), new RegExp(`Z stdout F ${GREETING}\n`)),
  );
}

export async function expectFailedNodeNamed({ troupe, context }: MonitoredFleet): Promise<void> {
  const { code, stdout, stderr } = await troupe('logs', 'ds/agent', '-n', SHOP, '--timeout', '5s');
  assert.equal(code, 2, stderr);
  assert.match(stdout, new RegExp(GREETING));
  assert.match(stderr, new RegExp(context.node.name));
}
