/**
 * A segment is a standard zstd file, which `zstdcat` prints as CRI text. Each frame is preceded by a skippable frame
 * with its time range and the position that the source had reached, so one append stores both data and checkpoint.
 */
import { closeSync, fdatasyncSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Extent } from '../../../../node-agent/log-files/cri-text.js';
import type { FilePosition } from '../../../../node-agent/log-files/rotated-file-reader.js';

export interface FrameHeader extends Extent {
  /** Of the first record, in its run. */
  readonly offset: number;
  readonly position?: FilePosition | undefined;
}

export interface Frame extends FrameHeader {
  /** Where the compressed data is in the file. */
  readonly at: number;
  readonly size: number;
}

const SKIPPABLE_MAGIC = 0x184d2a50;
/** On logs, the default level of 3 takes half as much CPU again and gives files of about the same size. */
const LEVEL = 1;
const PREFIX_BYTES = 8;
const HEADER_BYTES_MAX = 1024;

function withFile<T>(file: string, flags: string, use: (fd: number) => T): T {
  const fd = openSync(file, flags, 0o600);
  try {
    return use(fd);
  } finally {
    closeSync(fd);
  }
}

/** Appends to a file of `length` bytes. If that fails, as on a full disk, the file keeps its length. */
export function appendWhole(file: string, length: number, bytes: Buffer): void {
  withFile(file, 'a', (fd) => {
    try {
      for (let at = 0; at < bytes.length;) at += writeSync(fd, bytes, at);
    } catch (error) {
      ftruncateSync(fd, length);
      throw error;
    }
  });
}

/** Returns fewer bytes if the file is too short. */
export function readRange(file: string, at: number, size: number): Buffer {
  const bytes = Buffer.allocUnsafe(size);
  return withFile(file, 'r', (fd) => bytes.subarray(0, readSync(fd, bytes, 0, size, at)));
}

export const flushFile = (file: string): void => withFile(file, 'r', fdatasyncSync);

export function appendFrame(file: string, length: number, header: FrameHeader, text: Buffer): Frame {
  const params = { [constants.ZSTD_c_compressionLevel]: LEVEL, [constants.ZSTD_c_checksumFlag]: 1 };
  const data = zstdCompressSync(text, { params, pledgedSrcSize: text.length });
  const json = Buffer.from(JSON.stringify({ ...header, size: data.length }));
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32LE(SKIPPABLE_MAGIC, 0);
  prefix.writeUInt32LE(json.length, 4);
  appendWhole(file, length, Buffer.concat([prefix, json, data]));
  return { ...header, at: length + PREFIX_BYTES + json.length, size: data.length };
}

/** Returns undefined if the frame is damaged. */
export function readFrame(file: string, { at, size, bytes }: Frame): Buffer | undefined {
  try {
    // One output chunk for the whole frame saves a copy.
    const text = zstdDecompressSync(readRange(file, at, size), { chunkSize: bytes + 64, maxOutputLength: bytes });
    return text.length === bytes ? text : undefined;
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (syscall === undefined || code === 'ENOENT' || code === 'EIO') return undefined;
    throw error;
  }
}

/** Lists the frames, and cuts off what a crash has left after the last whole one. */
export function recoverFrames(file: string): Frame[] {
  return withFile(file, 'r+', (fd) => {
    const { size: length } = fstatSync(fd);
    const frames: Frame[] = [];
    let end = 0;
    while (end < length) {
      const frame = frameAt(fd, end);
      if (!frame || !(frame.at + frame.size <= length)) break;
      frames.push(frame);
      end = frame.at + frame.size;
    }
    if (end < length) ftruncateSync(fd, end);
    return frames;
  });
}

function frameAt(fd: number, start: number): Frame | undefined {
  const bytes = Buffer.alloc(HEADER_BYTES_MAX);
  readSync(fd, bytes, 0, bytes.length, start);
  if (bytes.readUInt32LE(0) !== SKIPPABLE_MAGIC) return undefined;
  const end = PREFIX_BYTES + bytes.readUInt32LE(4);
  try {
    return { ...(JSON.parse(bytes.toString('utf8', PREFIX_BYTES, end)) as Frame), at: start + end };
  } catch {
    return undefined;
  }
}
