/** Tells gateways that a process runs with `--no-controllers`, through a record that expires. */
import type { Clock, Timer } from '../process/clock.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';

export interface ControllersOff {
  readonly process: string;
  readonly sinceMs: number;
  readonly untilMs: number;
}

const RECORD = 'containment/controllers-off';
const RENEW_MS = 10_000;

/** Returns a function that withdraws the announcement. */
export function announceControllersOff(
  store: Pick<SnapshotStore, 'putRecord'>,
  clock: Clock,
  name: string,
): () => Promise<void> {
  const sinceMs = clock.now();
  const write = (untilMs: number): Promise<void> =>
    store.putRecord(RECORD, Buffer.from(JSON.stringify({ process: name, sinceMs, untilMs }))).catch(() => {});
  let timer: Timer;
  const renew = (): void => {
    void write(clock.now() + 3 * RENEW_MS);
    timer = clock.after(RENEW_MS, renew);
  };
  renew();
  return () => {
    timer.cancel();
    return write(0);
  };
}

export async function readControllersOff(
  store: Pick<SnapshotStore, 'getRecord'>,
  nowMs: number,
): Promise<ControllersOff | undefined> {
  const bytes = await store.getRecord(RECORD);
  const record = bytes && (JSON.parse(Buffer.from(bytes).toString()) as ControllersOff);
  return record && nowMs < record.untilMs ? record : undefined;
}
