/** Request ids, by which an actor's current or next owner recognizes a retry. */
import type { Random } from '../process/random.js';

/** Returns a generator of cheap, cluster-wide unique ids: a random prefix per process and a counter. */
export function createAskIdGenerator(random: Random): () => string {
  const process = Buffer.from(random.bytes(9)).toString('base64url');
  let count = 0;
  return () => `${process}.${(++count).toString(36)}`;
}
