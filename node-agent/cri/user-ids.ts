/** Allots each pod with a user namespace its own range of the machine's user and group IDs. */
import { crc32 } from 'node:zlib';
import { RuntimeError } from '../containers/container-runtime.js';

export const IDS_PER_POD = 65_536;
/** Above the ranges that useradd puts in /etc/subuid. With the 8,192 slots, all IDs stay below 2^31. */
const FIRST_ID = 2 ** 30;
const SLOTS = 8_192;

/**
 * Returns the first ID of a range that is not `taken`. The search starts at a hash of the UID, so that the ranges of
 * several clusters on one machine rarely meet.
 */
export function chooseUserIds(podUid: string, taken: ReadonlySet<number | undefined>): number {
  const start = crc32(podUid);
  for (let i = 0; i < SLOTS; i++) {
    const first = FIRST_ID + ((start + i) % SLOTS) * IDS_PER_POD;
    if (!taken.has(first)) return first;
  }
  throw new RuntimeError('invalid', 'could not find an empty slot to allocate a user namespace');
}
