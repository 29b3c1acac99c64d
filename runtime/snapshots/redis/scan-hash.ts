import type { RedisLink } from './redis-link.js';

const FIELDS_PER_SCAN = 1_000;

/** Yields a hash in pages of alternating names and values, so that a large one does not block Redis. Names may repeat. */
export async function* scanHash(link: Pick<RedisLink, 'call'>, key: string): AsyncIterable<readonly string[]> {
  let cursor = '0';
  do {
    const [next, fields] = (await link.call('HSCAN', key, cursor, 'COUNT', FIELDS_PER_SCAN)) as [string, string[]];
    if (fields.length > 0) yield fields;
    cursor = next;
  } while (cursor !== '0');
}
