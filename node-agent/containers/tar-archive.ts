/**
 * A minimal tar writer for `docker import` and `docker load`: ustar format, names up to 100 bytes, everything owned by
 * root.
 */
export type TarEntry =
  | { readonly kind: 'file'; readonly name: string; readonly content: Uint8Array; readonly mode: number }
  | { readonly kind: 'directory'; readonly name: string; readonly mode: number }
  | { readonly kind: 'symlink'; readonly name: string; readonly target: string };

const BLOCK = 512;
const TYPE_FLAGS = { file: '0', symlink: '2', directory: '5' } as const;

function octal(value: number, digits: number): string {
  return `${value.toString(8).padStart(digits, '0')}\0`;
}

function header(entry: TarEntry, timeSeconds: number): Buffer {
  if (Buffer.byteLength(entry.name) > 100) throw new RangeError(`tar entry name too long: ${entry.name}`);
  const block = Buffer.alloc(BLOCK);
  block.write(entry.name, 0);
  block.write(octal(entry.kind === 'symlink' ? 0o777 : entry.mode, 7), 100);
  block.write(octal(0, 7), 108);
  block.write(octal(0, 7), 116);
  block.write(octal(entry.kind === 'file' ? entry.content.length : 0, 11), 124);
  block.write(octal(timeSeconds, 11), 136);
  block.write('        ', 148);
  block.write(TYPE_FLAGS[entry.kind], 156);
  if (entry.kind === 'symlink') block.write(entry.target, 157);
  block.write('ustar\0' + '00', 257);
  let sum = 0;
  for (const byte of block) sum += byte;
  block.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148);
  return block;
}

/**
 * Returns the archive's bytes. The default time makes the archive, and so an image, reproducible. Throws RangeError for a
 * name over 100 bytes.
 */
export function tarArchive(entries: readonly TarEntry[], timeSeconds = 0): Buffer {
  const parts: Uint8Array[] = [];
  for (const entry of entries) {
    parts.push(header(entry, timeSeconds));
    if (entry.kind !== 'file') continue;
    parts.push(entry.content, Buffer.alloc((BLOCK - (entry.content.length % BLOCK)) % BLOCK));
  }
  parts.push(Buffer.alloc(2 * BLOCK));
  return Buffer.concat(parts);
}
