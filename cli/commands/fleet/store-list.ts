/** `troupe store list`. */
import { hasSameUsers } from '../../../fleet/store/server-users.js';
import type { StoreOptions } from '../../../fleet/store/store-access.js';
import { type StoreSession, withStoreSession } from '../../../fleet/store/store-session.js';
import { DISK_REFUSAL, refusesForDisk } from '../../../runtime/snapshots/redis/disk-refusal.js';
import { isLowOnMemory } from '../../../runtime/snapshots/redis/memory-watch.js';
import type { ServerInfo } from '../../../runtime/snapshots/redis/server-info.js';
import { HOME } from '../../../runtime/snapshots/servers/store-map.js';
import type { StoreServer } from '../../../runtime/snapshots/servers/store-server.js';
import { commandLine } from '../../../server/process/command-line.js';
import { columnsOf } from '../../../server/process/table.js';

interface ServerStatus {
  readonly name: string;
  readonly url: string;
  readonly status: 'Ready' | 'Full' | 'NotDurable' | 'UsersDiffer' | 'Unavailable';
  readonly message?: string;
  readonly usedBytes?: number;
  /** The types that were moved to the server. */
  readonly types: readonly string[];
}

export function listServers(flags: StoreOptions & { readonly output?: 'json' }): Promise<string> {
  const list = async (session: StoreSession): Promise<string> => {
    const { map, options } = session;
    const all = [{ name: HOME, url: options.url }, ...map.servers];
    const servers = await Promise.all(all.map(({ name, url }) => readStatus(session, name, url)));
    const move = map.move && { type: map.move.type, from: map.move.from, to: map.move.to, phase: map.move.phase };
    if (flags.output === 'json') return `${JSON.stringify({ servers, move }, undefined, 2)}\n`;
    const rows = servers.map(({ name, url, status, usedBytes, types }) => [
      name,
      url,
      status,
      usedBytes === undefined ? '<unknown>' : `${Math.ceil(usedBytes / 1_048_576)}Mi`,
      name === HOME ? '<all others>' : types.join(',') || '<none>',
    ]);
    const lines = [
      ...columnsOf([['NAME', 'ADDRESS', 'STATUS', 'MEMORY', 'TYPES'], ...rows]),
      ...servers.flatMap(({ name, message }) => (message ? `${name}: ${message}` : [])),
      ...(move ? [`A move of ${move.type} from ${move.from} to ${move.to} is in progress (${move.phase}).`] : []),
    ];
    return `${lines.join('\n')}\n`;
  };
  return withStoreSession(flags, list, { readOnly: true });
}

async function readStatus({ home, map, server }: StoreSession, name: string, url: string): Promise<ServerStatus> {
  const types = map.types.flatMap(([type, holder]) => (holder === name ? type : [])).sort();
  try {
    const link = await server(name).store.reader();
    const info = await link.probe();
    const facts = { name, url, types, usedBytes: info.usedBytes };
    if (await refusesForDisk(link, info)) return { ...facts, status: 'Unavailable', message: DISK_REFUSAL };
    const lost = await findLostTypes(
      server(name),
      types.filter((type) => type !== map.move?.type),
    );
    if (lost.length > 0) {
      const message = `it has no complete copy of ${lost.join(', ')}, because a server has lost data: restore a backup`;
      return { ...facts, status: 'Unavailable', message };
    }
    const problem = findWriteProblem(info);
    if (problem) return { ...facts, ...problem };
    if (await hasSameUsers(await home.store.reader(), link, home.cluster)) return { ...facts, status: 'Ready' };
    const message = `its users differ from the home server's: run \`${commandLine('store', ['sync'])}\``;
    return { ...facts, status: 'UsersDiffer', message };
  } catch (error) {
    return { name, url, types, status: 'Unavailable', message: (error as Error).message };
  }
}

/** The map names a server that has given a type away if the home server has lost a later move. */
async function findLostTypes(server: StoreServer, types: readonly string[]): Promise<string[]> {
  const marks = await Promise.all(types.map((type) => server.mark(type)));
  return types.filter((_, index) => marks[index]!.state === 'gone');
}

function findWriteProblem(info: ServerInfo): Pick<ServerStatus, 'status' | 'message'> | undefined {
  if (!info.appendOnly) {
    const message =
      'it has no append-only file, so only hosts with --durability memory write to it: set `appendonly yes`';
    return { status: 'NotDurable', message };
  }
  if (!isLowOnMemory(info)) return undefined;
  return { status: 'Full', message: 'it has used 90 % of its maxmemory: delete objects, or increase maxmemory' };
}
