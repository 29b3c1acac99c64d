/** Finds out whether Redis rejects all writes because its disk is full or has failed. */
import type { RedisLink } from './redis-link.js';
import type { ServerInfo } from './server-info.js';

export const DISK_REFUSAL = 'Redis cannot write to its disk: free space there, and see its log';

/** Such a server rejects PING like a write, so this needs no permission to write. */
export async function refusesForDisk(link: RedisLink, { hasDiskError }: ServerInfo): Promise<boolean> {
  if (!hasDiskError) return false;
  return link.call('PING').then(
    () => false,
    ({ message }: Error) => message.includes('MISCONF'),
  );
}
