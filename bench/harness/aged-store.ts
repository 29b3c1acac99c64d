/**
 * Ages a data directory by one idle day: the log is trimmed to its newest entry, and each object is stored separately.
 */
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';

const dayMs = 86_400_000;
/** With few objects, all may be in the newest log entry, which is never trimmed. */
const waitSecondsMax = 60;

/** No other process may have the directory open. Waits until the log of `type` is trimmed. */
export async function ageStore(dataDirectory: string, type: string): Promise<void> {
  const directory = path.join(dataDirectory, 'store');
  const clock = new TomorrowsClock();
  const store = await LmdbStore.open({ directory, incarnation: 'tomorrow', clock, turn: new SystemTurn() });
  await store.get(type, ''); // Trimming starts once the store has indexed the locations of the objects.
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

  /** Runs periodic tasks almost immediately. */
  override after(ms: number, fn: () => void) {
    return super.after(Math.min(ms, 100), fn);
  }
}
