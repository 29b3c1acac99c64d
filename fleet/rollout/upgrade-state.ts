/** What a worker remembers about rollouts across restarts. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';

export interface UpgradeState {
  /** The greatest ID of a verified manifest. Packages of earlier rollouts are refused. */
  readonly id: number;
  /** The offer that the other fields belong to. */
  readonly offeredMs: number;
  /** The number of times that the new version was started. */
  readonly trials: number;
  /** Why the last trial did not succeed. */
  readonly reason?: string;
  /** Whether that was the new version's fault. */
  readonly isBroken?: boolean;
}

const fileIn = (data: string): string => path.join(data, 'programs', 'rollout.json');

/** Throws one line if the file is damaged. */
export function readUpgradeState(data: string): UpgradeState {
  if (!existsSync(fileIn(data))) return { id: 0, offeredMs: 0, trials: 0 };
  const text = readFileSync(fileIn(data), 'utf8');
  try {
    const state: UpgradeState = JSON.parse(text);
    if (Number.isInteger(state.id) && Number.isInteger(state.trials)) return state;
  } catch {
    // Reported below.
  }
  throw new Error(`${fileIn(data)} is damaged: delete it`);
}

export const writeUpgradeState = (data: string, state: UpgradeState): void =>
  writeFileAtomicSync(fileIn(data), JSON.stringify(state), 0o600);
