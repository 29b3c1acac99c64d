/** The loader's access to this machine's files and standard input. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { LoadPorts } from '../project.js';

export const localFiles: LoadPorts = {
  async kindOf(path) {
    try {
      return (await stat(path)).isDirectory() ? 'directory' : 'file';
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
      throw error;
    }
  },

  /** Reads a stream, because a pipe or a device has no size to check first. */
  async read(path, maxBytes) {
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of (path === '-' ? process.stdin : createReadStream(path)) as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > maxBytes) break;
    }
    return Buffer.concat(chunks);
  },
};
