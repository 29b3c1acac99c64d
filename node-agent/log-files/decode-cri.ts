/**
 * Converts a CRI runtime's log lines to the archive's CRI text. Runtimes write local time, and containerd omits a
 * fraction's trailing zeros. Pure.
 */
import { FULL, HEADER_BYTES, NEWLINE, PARTIAL, TAG_AT, TIME_BYTES } from './cri-text.js';

/** Further tags may follow the first, after colons. */
const HEADER = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d) (stdout|stderr) ([FP])(?::\S*)? /;
const HEADER_BYTES_MAX = 80;
const [SPACE, LETTER_Z] = [' '.charCodeAt(0), 'Z'.charCodeAt(0)];

/** Most lines need no change, and are recognized without creating a string. */
function isCanonical(lines: Buffer, at: number, end: number): boolean {
  if (end - at <= HEADER_BYTES || lines[at + TIME_BYTES - 1] !== LETTER_Z || lines[at + TIME_BYTES] !== SPACE)
    return false;
  const tag = lines[at + TAG_AT];
  return (tag === FULL || tag === PARTIAL) && lines[at + TAG_AT + 1] === SPACE;
}

/** Returns the canonical header and the length of the line's own, or undefined if the line is invalid. */
function headerOf(lines: Buffer, at: number, end: number): [header: Buffer, ownBytes: number] | undefined {
  const found = HEADER.exec(lines.toString('latin1', at, Math.min(end, at + HEADER_BYTES_MAX)));
  if (!found) return undefined;
  const [own, local = '', fraction = '', zone, stream, tag] = found;
  const ms = Date.parse(`${local}${zone}`);
  if (Number.isNaN(ms)) return undefined;
  const seconds = zone === 'Z' ? local : new Date(ms).toISOString().slice(0, local.length);
  return [Buffer.from(`${seconds}.${fraction.padEnd(9, '0')}Z ${stream} ${tag} `), own.length];
}

/** `lines` must be whole lines. The text may share their memory. */
export function decodeCri(lines: Buffer): { text: Buffer; hasPieces: boolean; invalidLines: number } {
  const parts: Buffer[] = [];
  let [unchangedFrom, invalidLines, hasPieces] = [0, 0, false];
  for (let at = 0, end = 0; at < lines.length; at = end) {
    end = lines.indexOf(NEWLINE, at) + 1 || lines.length;
    if (isCanonical(lines, at, end)) {
      hasPieces ||= lines[at + TAG_AT] === PARTIAL;
      continue;
    }
    parts.push(lines.subarray(unchangedFrom, at));
    const [header, ownBytes = end - at] = headerOf(lines, at, end) ?? [];
    if (header) parts.push(header);
    else invalidLines++;
    hasPieces ||= header?.[TAG_AT] === PARTIAL;
    unchangedFrom = at + ownBytes;
  }
  const text = parts.length === 0 ? lines : Buffer.concat([...parts, lines.subarray(unchangedFrom)]);
  return { text, hasPieces, invalidLines };
}
