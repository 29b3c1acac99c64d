/** Names the holder of a data directory. */
import { createHash } from 'node:crypto';
import { realpath } from 'node:fs/promises';

/** The name of an abstract Unix socket, which leaves no file behind and belongs to one network namespace. */
export async function holderNameOf(dataDirectory: string): Promise<string> {
  const directory = await realpath(dataDirectory).catch(() => dataDirectory);
  return `troupe-dns-${createHash('sha256').update(directory).digest('hex').slice(0, 32)}`;
}
