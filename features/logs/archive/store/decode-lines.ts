/**
 * Converts the lines of a log file to CRI text, one for one. Docker's lines are converted byte by byte, without
 * creating strings or objects. Pure.
 */
import { logTimeOf } from '../../../../schemas/logs/log-run.js';
import {
  FULL,
  HEADER_BYTES,
  linesOf,
  NEWLINE,
  PARTIAL,
  STDERR,
  TAG_AT,
  TIME_BYTES,
} from '../../../../node-agent/log-files/cri-text.js';
import { decodeCri } from '../../../../node-agent/log-files/decode-cri.js';
import type { LogFile } from '../../../../node-agent/containers/container-runtime.js';

export interface Decoded {
  /** Valid until the next call. */
  readonly text: Buffer;
  readonly hasPieces: boolean;
  /** Lines that were left out, such as one that a power failure has cut off. */
  readonly invalidLines: number;
}

const START = Buffer.from('{"log":"');
const STREAMS = [Buffer.from('Z stdout '), Buffer.from('Z stderr ')] as const;
/** From the quote that ends the text to the letter that tells the streams apart: `","stream":"stde`. */
const STREAM_DISTANCE = 15;
/** `2026-01-02T03:04:05` */
const SECONDS_BYTES = 19;
const [QUOTE, BACKSLASH, SPACE, DOT, ZERO, LETTER_U, LETTER_Z] = Buffer.from('"\\ .0uZ') as unknown as number[];

const UNESCAPED = Uint8Array.from({ length: 256 }, (_, byte) => byte);
for (const [letter, byte] of Object.entries({ b: 8, t: 9, n: 10, f: 12, r: 13 }))
  UNESCAPED[letter.charCodeAt(0)] = byte;

let scratch = Buffer.allocUnsafeSlow(0);

/** `lines` must be whole lines. */
export function decodeLines(format: LogFile['format'], lines: Buffer): Decoded {
  if (format === 'cri') return decodeCri(lines);
  return format === 'docker-json' ? decodeDocker(lines) : decodeOwn(lines);
}

function decodeDocker(lines: Buffer): Decoded {
  // A line's CRI header is shorter than its JSON. The margin is for an invalid line.
  if (scratch.length < lines.length + HEADER_BYTES) scratch = Buffer.allocUnsafeSlow(lines.length + HEADER_BYTES);
  let [length, invalidLines, hasPieces] = [0, 0, false];
  for (let at = 0; at < lines.length;) {
    const end = lines.indexOf(NEWLINE, at);
    // After a crash, Docker appends to what is left of the last line.
    const start = lines[at] === START[0] ? at : lines.indexOf(START, at);
    const next = start >= 0 && start < end ? convert(lines, start + START.length, end, scratch, length) : -1;
    if (next < 0) invalidLines++;
    else {
      hasPieces ||= scratch[length + TAG_AT] === PARTIAL;
      length = next;
    }
    at = end + 1;
  }
  return { text: scratch.subarray(0, length), hasPieces, invalidLines };
}

/** Converts `TEXT","stream":"stdout",…"time":"TIME"}`. Returns the end of the output, or -1 if the line is invalid. */
function convert(from: Buffer, start: number, end: number, to: Buffer, first: number): number {
  let timeStart = end - 3;
  if (from[timeStart] !== LETTER_Z) return -1;
  while (timeStart > start && from[timeStart - 1] !== QUOTE) timeStart--;
  const timeBytes = end - 3 - timeStart;
  if (timeBytes < SECONDS_BYTES || timeBytes >= TIME_BYTES) return -1;
  for (let i = 0; i < TIME_BYTES - 1; i++) to[first + i] = i < timeBytes ? from[timeStart + i]! : ZERO!;
  to[first + SECONDS_BYTES] = DOT!;
  let [at, out, isFull] = [start, first + HEADER_BYTES, false];
  for (; at < timeStart; at++) {
    let byte = from[at]!;
    if (byte === QUOTE) break;
    if (byte === BACKSLASH) {
      byte = from[++at]!;
      if (byte === LETTER_U) {
        const code =
          (digit(from[++at]!) << 12) | (digit(from[++at]!) << 8) | (digit(from[++at]!) << 4) | digit(from[++at]!);
        if (code >= 0x80) {
          out += to.write(String.fromCharCode(code), out);
          continue;
        }
        byte = code;
      } else byte = UNESCAPED[byte]!;
      if (byte === NEWLINE) {
        isFull = true;
        continue;
      }
    }
    to[out++] = byte;
  }
  if (at + STREAM_DISTANCE >= timeStart || from[at + 1] !== 44) return -1;
  const stream = STREAMS[from[at + STREAM_DISTANCE] === STDERR ? 1 : 0];
  for (let i = 0; i < stream.length; i++) to[first + TIME_BYTES - 1 + i] = stream[i]!;
  to[first + TAG_AT] = isFull ? FULL : PARTIAL;
  to[first + TAG_AT + 1] = SPACE!;
  to[out] = NEWLINE;
  return out + 1;
}

const digit = (byte: number): number => (byte & 15) + (byte > 57 ? 9 : 0);

function decodeOwn(lines: Buffer): Decoded {
  const parts: Buffer[] = [];
  let invalidLines = 0;
  for (const line of linesOf(lines)) {
    const ms = /"time":(\d{13})\b/.exec(line.toString('latin1', 0, 64))?.[1];
    if (ms === undefined) invalidLines++;
    else parts.push(Buffer.from(`${logTimeOf(Number(ms))} stdout F `), line);
  }
  return { text: Buffer.concat(parts), hasPieces: false, invalidLines };
}
