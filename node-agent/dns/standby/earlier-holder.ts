/** Finds the holder that an earlier agent of a data directory has left. */
import { readFile } from 'node:fs/promises';
import { holderNameOf } from './holder-name.js';

/** Like `callHolder`, but loads and starts nothing if there is no holder. */
export async function callHolderIfAny(
  dataDirectory: string,
  request: 'address' | 'retire' | 'stop',
): Promise<string | undefined> {
  const sockets = await readFile('/proc/net/unix', 'latin1').catch(() => '');
  if (!sockets.includes(`@${await holderNameOf(dataDirectory)}`)) return undefined;
  return (await import('./call-holder.js')).callHolder(dataDirectory, request);
}
