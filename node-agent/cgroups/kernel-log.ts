/** Reads the kernel's log without waiting for new records. */
import { closeSync, constants, openSync, readSync } from 'node:fs';

/** One read returns one record, and fails if the buffer is too small for it. */
const RECORD_BYTES_MAX = 8_192;
/** More than the kernel's buffer holds by default, so that a flood of messages cannot keep the reader busy. */
const RECORDS_MAX = 100_000;

/** Whether a record matches. False if the log cannot be read, as without root or in a container. */
export function kernelLogHas(matches: (record: string) => boolean, file = '/dev/kmsg'): boolean {
  let fd: number | undefined;
  try {
    fd = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    const buffer = Buffer.alloc(RECORD_BYTES_MAX);
    for (let records = 0; records < RECORDS_MAX; records++) {
      const record = buffer.subarray(0, readSync(fd, buffer));
      if (record.length === 0) break;
      if (matches(record.toString())) return true;
    }
  } catch {
    // EAGAIN marks the end of the log.
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
  return false;
}
