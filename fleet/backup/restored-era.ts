import type { Fleet } from '../../schemas/fleet/machines.js';
import { eraOf } from '../supervisor/peer-reports.js';

/**
 * The era of a cluster that is restored from `backup`. Workers refuse an era below their own, and a backup does not
 * record the restores that followed it, so the clock orders them.
 */
export function restoredEra(backup: Pick<Fleet, 'era'>, nowMs: number): number {
  return Math.max(eraOf(backup) + 1, Math.floor(nowMs / 1_000));
}
