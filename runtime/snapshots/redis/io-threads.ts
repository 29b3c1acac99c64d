/** Valkey's I/O threads have lost and corrupted replies (valkey-io/valkey#3198, #4060). */
import type { RedisLink } from './redis-link.js';

/** Undefined unless the server is known to use them. Hosts may not read the setting, and see only active threads. */
export async function warnOfIoThreads(link: RedisLink): Promise<string | undefined> {
  if (!link.info?.isValkey) return undefined;
  const setting = (await link.call('CONFIG', 'GET', 'io-threads').catch(() => [])) as readonly string[];
  if (!(Number(setting[1]) > 1) && !link.info?.hasActiveIoThreads) return undefined;
  return `${link.where} runs Valkey with I/O threads, which can lose replies, so that requests fail: set \`io-threads 1\``;
}
