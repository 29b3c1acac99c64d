/** Checks that every host and gateway can use a store server before a type depends on it. */
import { Pending, waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { RedisServer } from '../../runtime/snapshots/redis/redis-server.js';
import { parseStoreClients } from '../../runtime/snapshots/redis/connection-names.js';
import { COMMAND_INCARNATION } from './store-session.js';

/** A process looks for new servers every two seconds, and one connection attempt can take six. */
const CONNECTED_WITHIN_MS = 15_000;
const POLL_MS = 200;
const NAMES_SHOWN_MAX = 5;

/** Throws one line if a process that is connected to `home` does not connect to `added` in time. */
export async function waitForProcesses(home: RedisServer, added: RedisServer, clock: Clock): Promise<void> {
  const { where } = await added.store.reader();
  const timeoutMessage = (names: string): string =>
    `nothing was moved, because ${names} cannot connect to ${where}: look for "failed to connect to a store server" in the log`;
  await waitFor({ deadlineMs: CONNECTED_WITHIN_MS, intervalMs: POLL_MS, clock, timeoutMessage }, async () => {
    const [all, connected] = [await listProcesses(home), await listProcesses(added)];
    const missing = [...all].filter((name) => !connected.has(name));
    if (missing.length === 0) return undefined;
    const more = missing.length > NAMES_SHOWN_MAX ? ` and ${missing.length - NAMES_SHOWN_MAX} more` : '';
    return new Pending(`${missing.slice(0, NAMES_SHOWN_MAX).join(', ')}${more}`);
  });
}

async function listProcesses({ store, cluster }: RedisServer): Promise<ReadonlySet<string>> {
  const link = await store.reader();
  const [own, all] = [await link.call('CLIENT', 'INFO'), await link.call('CLIENT', 'LIST')];
  const clients = parseStoreClients(String(all), cluster, / db=(\d+) /.exec(String(own))?.[1] ?? '0');
  return new Set(clients.flatMap(({ role, name }) => (name === COMMAND_INCARNATION ? [] : `${role} ${name}`)));
}
