/** What `compose/` uses of Node.js's modules. The bundler fails if it imports anything else. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';

/** The browser's own SHA-256 is asynchronous. */
export function createHash(_algorithm: 'sha256'): { update(input: string): { digest(encoding: 'hex'): string } } {
  return { update: (input) => ({ digest: () => bytesToHex(sha256(utf8ToBytes(input))) }) };
}

export async function setTimeout(ms: number, _value?: undefined, options?: { signal: AbortSignal }): Promise<void> {
  await new Promise((resolve) => window.setTimeout(resolve, ms));
  options?.signal.throwIfAborted();
}

/** The browser's client has already read the response. */
export const text = (response: string): Promise<string> => Promise.resolve(response);

export const posix = {
  resolve(_root: '/', path: string): string {
    const segments: string[] = [];
    for (const segment of path.split('/'))
      if (segment === '..') segments.pop();
      else if (segment !== '' && segment !== '.') segments.push(segment);
    return `/${segments.join('/')}`;
  },
};
