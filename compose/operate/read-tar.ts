/** Reads a stream in the formats of GNU tar, BusyBox and pax, with bounded memory. */
import { buffer } from 'node:stream/consumers';

export interface TarEntry {
  readonly kind: 'file' | 'directory' | 'symlink' | 'link' | 'other';
  readonly name: string;
  readonly target: string;
  readonly mode: number;
  readonly modifiedSeconds: number;
  /** Valid until the next entry is read. */
  readonly content: AsyncIterable<Buffer>;
}

const BLOCK = 512;
/** Far above any path. */
const METADATA_BYTES_MAX = 1 << 20;
const KINDS: Readonly<Record<string, TarEntry['kind']>> = {
  '': 'file',
  0: 'file',
  1: 'link',
  2: 'symlink',
  5: 'directory',
};

const textOf = (bytes: Buffer): string => bytes.toString().split('\0')[0]!;
/** Numbers that do not fit as octal digits are in base 256. */
const numberOf = (bytes: Buffer): number =>
  bytes[0]! & 0x80 ? bytes.readUIntBE(bytes.length - 6, 6) : Number.parseInt(textOf(bytes), 8);

/** Throws if the archive is malformed or truncated. */
export async function* readTar(source: AsyncIterable<Buffer>): AsyncGenerator<TarEntry> {
  const chunks = source[Symbol.asyncIterator]();
  let rest: Buffer = Buffer.alloc(0);
  async function* take(count: number): AsyncGenerator<Buffer> {
    for (let left = count; left > 0;) {
      const next = rest.length > 0 ? rest : ((await chunks.next()).value as Buffer | undefined);
      if (!next) throw new Error('the archive is truncated');
      const piece = next.subarray(0, left);
      [rest, left] = [next.subarray(left), left - piece.length];
      yield piece;
    }
  }
  const read = (count: number) => buffer(take(count));
  const extended = new Map<string, string>();
  for (let header = await read(BLOCK); header.some(Boolean); header = await read(BLOCK)) {
    const field = (start: number, length: number) => header.subarray(start, start + length);
    const type = textOf(field(156, 1));
    const size = Number(extended.get('size') ?? numberOf(field(124, 12)));
    const isMetadata = ['L', 'K', 'x'].includes(type);
    if (!Number.isSafeInteger(size) || size < 0 || (isMetadata && size > METADATA_BYTES_MAX))
      throw new Error('the archive is malformed');
    if (type === 'x')
      for (const [, key, value] of (await read(size)).toString().matchAll(/^\d+ (path|linkpath|size)=(.*)$/gm))
        extended.set(key!, value!);
    else if (isMetadata) extended.set(type === 'L' ? 'path' : 'linkpath', textOf(await read(size)));
    else {
      const prefix = textOf(field(257, 6)) === 'ustar' ? textOf(field(345, 155)) : '';
      const name = extended.get('path') ?? `${prefix && `${prefix}/`}${textOf(field(0, 100))}`;
      const target = extended.get('linkpath') ?? textOf(field(157, 100));
      const content = take(size);
      yield {
        kind: KINDS[type] ?? 'other',
        name,
        target,
        mode: numberOf(field(100, 8)),
        modifiedSeconds: numberOf(field(136, 12)),
        content,
      };
      while (!(await content.next()).done);
      extended.clear();
    }
    await read((BLOCK - (size % BLOCK)) % BLOCK);
  }
  while (!(await chunks.next()).done);
}
