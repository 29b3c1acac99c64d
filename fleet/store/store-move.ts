/** `troupe store move TYPE --to SERVER`. */
import { Pending, waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
import { RedisTypeCopy } from '../../runtime/snapshots/redis/redis-type-copy.js';
import { isMovable } from '../../runtime/snapshots/servers/movable-types.js';
import { moveType } from '../../runtime/snapshots/servers/move-type.js';
import { ABANDONED_AFTER_MS, settleMove } from '../../runtime/snapshots/servers/settle-move.js';
import { type Move, readMap, serverOf } from '../../runtime/snapshots/servers/store-map.js';
import { commandLine } from '../../server/process/command-line.js';
import { Progress } from '../../server/process/progress.js';
import { waitForProcesses } from './connected-processes.js';
import { copyUsers } from './server-users.js';
import type { StoreOptions } from './store-access.js';
import { type StoreSession, withStoreSession } from './store-session.js';
import { findType } from './type-name.js';

/** A node's link reads its machine's record, which is a Secret, whenever it starts. */
const NEEDED_BY_NODES = ['secrets'];
const POLL_MS = 500;

/** Idempotent. Returns the text to print. */
export function moveToServer(name: string, flags: StoreOptions & { readonly to: string }): Promise<string> {
  return withStoreSession(flags, async (session) => {
    const { home, server, options } = session;
    const { to } = flags;
    const progress = new Progress();
    const target = server(to);
    if (session.map.move)
      await progress.step('Waiting for an earlier move', () => endEarlierMove(session, options.clock));
    const map = await readMap(home);
    const type = resolveType(name, [...map.types.map(([each]) => each), ...(await home.store.types())]);
    const from = serverOf(map, type);
    if (from === to) return `${type} is already on ${to}.\n`;
    server(from); // Throws before anything is changed.
    if (target !== home) {
      await copyUsers(await home.store.reader(), await target.store.reader(), home.cluster);
      await waitForProcesses(home, target, options.clock);
    }
    const openCopy = (move: Move, start: number): RedisTypeCopy =>
      new RedisTypeCopy(server(move.from), target, move, start);
    await progress
      .step(`Moving ${type} from ${from} to ${to}`, () =>
        moveType({ servers: server, clock: options.clock, openCopy }, type, to),
      )
      .catch((error: Error) => {
        throw new Error(
          `failed to move ${type} to ${to}: ${error.message}. Hosts complete or undo an interrupted move; check with \`${commandLine('store', ['list'])}\``,
        );
      });
    const isCritical = target !== home && NEEDED_BY_NODES.includes(type);
    return `${type} is now on ${to}.${isCritical ? ' While that server is down, nodes may start no new pods.' : ''}\n`;
  });
}

/** Ends the move in progress, unless it shows signs of life. */
async function endEarlierMove({ home, map, server }: StoreSession, clock: Clock): Promise<void> {
  if (!map.move) return;
  const untilMs = clock.monotonic() + ABANDONED_AFTER_MS;
  const abandoned = await waitFor({ deadlineMs: Infinity, intervalMs: POLL_MS, clock }, async () => {
    const { move, version } = await readMap(home);
    if (move?.phase !== 'copying' || clock.monotonic() > untilMs) return move;
    if (version !== map.version)
      throw new Error(`${move.type} is being moved to ${move.to}: wait until that has ended`);
    return new Pending();
  });
  if (abandoned) await settleMove(server, abandoned.number);
}

function resolveType(name: string, types: readonly string[]): string {
  const type = findType(name, types);
  if (type === undefined)
    throw new Error(
      `the store has no type ${JSON.stringify(name)}: use a plural name from \`kubectl api-resources -o name\``,
    );
  if (!isMovable(type))
    throw new Error(`${type} must stay on the home server, with the types that it must be consistent with`);
  return type;
}
