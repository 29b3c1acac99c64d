/** Reads `dns-records.json`, in which earlier releases saved the three feeds of the DNS server, without positions. */
import { readFile, rm } from 'node:fs/promises';
import { namespaceFeed } from '../../../../schemas/messages/namespace-feed.js';
import { INITIAL_POSITION } from '../../../../schemas/messages/node-link-feeds.js';
import { endpointSliceFeed, serviceFeed } from '../../../../schemas/messages/service-feeds.js';
import type { SavedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import type { OfflineCache } from '../../../../node-agent/offline/cache-directory.js';
import type { ReportDamage } from '../../../../node-agent/offline/checkpoint-file.js';
import { recordsFile } from '../../../../node-agent/dns/dns-files.js';

const FEEDS = { services: serviceFeed, ends: endpointSliceFeed, namespaces: namespaceFeed };

/** Moves the file's records into the cache of feeds, and deletes it. Never rejects. */
export async function importReleasedRecords(
  dataDirectory: string,
  cache: OfflineCache,
  reportDamage: ReportDamage,
): Promise<void> {
  const file = recordsFile(dataDirectory);
  try {
    const records: Record<string, SavedFeed<unknown>['items']> = JSON.parse(await readFile(file, 'utf8'));
    for (const [field, { name }] of Object.entries(FEEDS)) {
      const saved: SavedFeed<unknown> = { position: INITIAL_POSITION, items: [...new Map(records[field])] };
      cache.saved.set(name, saved);
      cache.write(name, () => saved);
    }
    await cache.flush();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return;
    reportDamage(file, code ?? 'invalid JSON');
  }
  await rm(file, { force: true }).catch(() => {}); // It is imported again at the next start.
}
