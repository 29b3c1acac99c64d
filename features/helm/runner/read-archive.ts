/** Reads a small .tar.gz in memory. Nothing is written, so no name in the archive is ever used as a path. */
import { gunzipSync } from 'node:zlib';

const BLOCK = 512;
/** Helm unpacks to 64 MB. */
const UNPACKED_BYTES_MAX = 256 * 1024 * 1024;
const FILE_TYPES = ['0', ''];
/** Directories, and PAX headers, which hold only times in archives with short names. */
const SKIPPED_TYPES = ['5', 'x', 'g'];

/** Returns the regular files by name. Throws one line for damage, links, devices, and repeated or escaping names. */
export function readArchive(packed: Buffer): ReadonlyMap<string, Buffer> {
  const archive = unpack(packed);
  const files = new Map<string, Buffer>();
  for (let at = 0; archive[at] !== 0;) {
    const { name, type, size } = parseHeader(archive.subarray(at, at + BLOCK));
    const content = archive.subarray(at + BLOCK, at + BLOCK + size);
    at += BLOCK + Math.ceil(size / BLOCK) * BLOCK;
    if (at >= archive.length) throw new Error('it is truncated');
    if (SKIPPED_TYPES.includes(type)) continue;
    const shown = JSON.stringify(name);
    if (!FILE_TYPES.includes(type)) throw new Error(`${shown} is not a regular file`);
    if (name.startsWith('/') || name.split('/').includes('..')) throw new Error(`${shown} is outside the archive`);
    if (files.has(name)) throw new Error(`it contains ${shown} twice`);
    files.set(name, content);
  }
  return files;
}

function unpack(packed: Buffer): Buffer {
  try {
    return gunzipSync(packed, { maxOutputLength: UNPACKED_BYTES_MAX });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isTooLarge = code === 'ERR_BUFFER_TOO_LARGE';
    throw new Error(isTooLarge ? `it unpacks to more than ${UNPACKED_BYTES_MAX} bytes` : `gzip: ${message}`);
  }
}

function parseHeader(header: Buffer): { name: string; type: string; size: number } {
  const field = (start: number, length: number) => header.toString('utf8', start, start + length).split('\0')[0]!;
  const size = field(124, 12).trim();
  if (!field(257, 6).startsWith('ustar') || !/^[0-7]+$/.test(size)) throw new Error('it is not a tar archive');
  const name = [field(345, 155), field(0, 100)].filter(Boolean).join('/').replace(/^\.\//, '');
  return { name, type: field(156, 1), size: Number.parseInt(size, 8) };
}
