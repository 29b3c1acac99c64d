/**
 * Measures the memory of processes as if no other process ran the same Node binary. Pages shared with the test's own
 * Node would otherwise make them look smaller.
 */
import { closeSync, openSync, readFileSync, readlinkSync, readSync } from 'node:fs';

const pageBytes = 4_096;
/** The pagemap has one entry per virtual page; the highest bit is set if the page is resident. */
const entryBytes = 8;

interface Mapping {
  readonly start: number;
  readonly end: number;
  readonly offset: number;
  readonly isWritable: boolean;
  readonly file: string;
  readonly pssKb: number;
}

/** Returns the PSS of these processes in kB, counting each resident page of their executables once and in full. */
export function unsharedPssKb(pids: readonly number[]): number {
  const programPages = new Set<string>();
  let kilobytes = 0;
  for (const pid of pids) {
    const program = readlinkSync(`/proc/${pid}/exe`);
    for (const mapping of mappingsOf(pid)) {
      if (mapping.file !== program || mapping.isWritable) kilobytes += mapping.pssKb;
      else for (const page of pagesInMemory(pid, mapping)) programPages.add(`${program} ${page}`);
    }
  }
  return kilobytes + (programPages.size * pageBytes) / 1_024;
}

const mappingLine = /^([0-9a-f]+)-([0-9a-f]+) (\S+) ([0-9a-f]+) \S+ \d+ *(.*)\n(?:(?![0-9a-f]+-).*\n)*?Pss: +(\d+)/gm;

function mappingsOf(pid: number): Mapping[] {
  const lines = readFileSync(`/proc/${pid}/smaps`, 'utf8').matchAll(mappingLine);
  return Array.from(lines, ([, start = '', end = '', rights = '', offset = '', file = '', pss]) => ({
    start: Number.parseInt(start, 16),
    end: Number.parseInt(end, 16),
    offset: Number.parseInt(offset, 16),
    isWritable: rights.includes('w'),
    file,
    pssKb: Number(pss),
  }));
}

/** Returns page numbers relative to the mapped file. */
function pagesInMemory(pid: number, { start, end, offset }: Mapping): number[] {
  const entries = Buffer.alloc(((end - start) / pageBytes) * entryBytes);
  const pagemap = openSync(`/proc/${pid}/pagemap`, 'r');
  readSync(pagemap, entries, 0, entries.length, (start / pageBytes) * entryBytes);
  closeSync(pagemap);
  const pages = Array.from({ length: entries.length / entryBytes }, (_, index) => index);
  return pages
    .filter((index) => entries.readUInt8(index * entryBytes + entryBytes - 1) >= 0x80)
    .map((index) => offset / pageBytes + index);
}
