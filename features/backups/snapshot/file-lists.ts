/** Exchanges the lists of volumes' files with perl/copy-volumes.pl. In memory, they are compressed. */
import { createReadStream, createWriteStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { EVIDENCE_BYTES_MAX } from './baselines.js';

export class FileLists {
  constructor(private readonly staging: string) {}

  /** Writes each volume's last list, and requests a new one. An agent without root must own the file to read it. */
  async provide(lists: readonly (Buffer | undefined)[]): Promise<void> {
    for (const [index, list] of lists.entries()) {
      await writeFile(this.#pathOf('listed', index), '');
      if (list) await pipeline([list], createGunzip(), createWriteStream(this.#pathOf('known', index)));
    }
  }

  /** Undefined if the list is too large to keep. */
  async collect(index: number): Promise<Buffer | undefined> {
    const chunks: Buffer[] = [];
    let bytes = 0;
    await pipeline(createReadStream(this.#pathOf('listed', index)), createGzip({ level: 1 }), async (compressed) => {
      for await (const chunk of compressed as AsyncIterable<Buffer>) {
        bytes += chunk.length;
        if (bytes <= EVIDENCE_BYTES_MAX) chunks.push(chunk);
      }
    });
    return bytes <= EVIDENCE_BYTES_MAX ? Buffer.concat(chunks) : undefined;
  }

  #pathOf(kind: 'known' | 'listed', index: number): string {
    return join(this.staging, `.${kind}-${index}`);
  }
}
