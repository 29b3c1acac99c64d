/** Busy databases restore correctly from a pause, and PostgreSQL does not from a live copy. */
import assert from 'node:assert/strict';
import { parseAmount } from '../../../runner/parts.js';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';
import { BackedUpNode } from './backed-up-node.js';
import { mapped, postgres, sqlite } from './workloads.js';

const ROUNDS = parseAmount('TROUPE_BACKUP_ROUNDS', process.env['TROUPE_BACKUP_ROUNDS'] ?? '10');
/** A live copy can be lucky. */
const LIVE_ROUNDS_MAX = 20;

export async function checkConsistency(context: PlatformContext): Promise<void> {
  const node = await BackedUpNode.start(context);
  const database = postgres(5);
  const workloads = [database, sqlite, mapped];
  await Promise.all(workloads.map((workload) => node.run(workload)));
  for (let round = 1; round <= ROUNDS; round++)
    await context.progress.step(`promise 1: three busy writers restore correctly (${round} of ${ROUNDS})`, async () =>
      assert.deepEqual(await node.roundTrip(workloads), []),
    );
  await node.kubectl.ok('delete pod,pvc sqlite mapped');
  await node.setMethod(database.name, 'Live');
  for (let round = 1; round <= LIVE_ROUNDS_MAX; round++) {
    const [damage] = await node.roundTrip([database]);
    if (damage) return context.note(`Live copy ${round} was corrupt: ${damage}`);
  }
  assert.fail('no live copy of PostgreSQL was corrupt, so this check could miss a fault');
}
