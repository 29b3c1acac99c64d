/** Makes a data folder what it is after a quiet day: the log holds nothing but its newest row, and each object lies by itself. */
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';

const dayMs = 86_400_000;
/** Few objects may all lie in the newest row, which stays. */
const waitSecondsMax = 60;

/** Nobody else may have the folder open. `type` is the one that is waited for. */
export async function ageStore(dataDirectory: string, type: string): Promise<void> {
  const directory = path.join(dataDirectory, 'store');
  const clock = new TomorrowsClock();
  const store = await LmdbStore.open({ directory, incarnation: 'tomorrow', clock, turn: new SystemTurn() });
  await store.get(type, ''); // Trimming begins once it is known where objects stand.
  let oldest = 0;
  for (let seconds = 0; seconds < waitSecondsMax; seconds++) {
    await setTimeout(1_000);
    const read = await store.readLog(type, 0, 1);
    if (read.kind === 'behind' && read.oldest === oldest) break;
    if (read.kind === 'behind') oldest = read.oldest;
  }
  await store.close();
}

class TomorrowsClock extends SystemClock {
  override now(): number {
    return super.now() + dayMs;
  }

  /** What is done from time to time is done at once. */
  override after(ms: number, fn: () => void) {
    return super.after(Math.min(ms, 100), fn);
  }
}
