/** `troupe store add`, `sync` and `remove`. Each returns the text to print. */
import { readFileSync } from 'node:fs';
import { warnOfIoThreads } from '../../runtime/snapshots/redis/io-threads.js';
import { clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { RedisLink } from '../../runtime/snapshots/redis/redis-link.js';
import { assertSameTransport, openAddedServer } from '../../runtime/snapshots/redis/redis-server.js';
import { settleMove } from '../../runtime/snapshots/servers/settle-move.js';
import { type AddedServer, HOME, type StoreMap, updateMap } from '../../runtime/snapshots/servers/store-map.js';
import { assertFormatMigrated } from '../../migrations/steps/storage-format.js';
import { commandLine } from '../../server/process/command-line.js';
import { checkOldAddress } from '../failover/old-address.js';
import { findOtherData } from './other-clusters.js';
import { copyUsers } from './server-users.js';
import type { StoreOptions } from './store-access.js';
import { type StoreSession, withStoreSession } from './store-session.js';

/** Every host and gateway connects to every server. */
const ADDED_SERVERS_MAX = 31;
const CA_BYTES_MAX = 65_536;

export async function addServer(
  name: string,
  address: string,
  flags: StoreOptions & { readonly caFile?: string },
): Promise<string> {
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name) || name === HOME)
    throw new Error(
      `${JSON.stringify(name)} is not a valid server name: use lowercase letters, digits and dashes, other than "${HOME}"`,
    );
  const url = parseAddress(address);
  const ca = flags.caFile === undefined ? undefined : readCa(flags.caFile, url);
  return withStoreSession(flags, async (session) => {
    const { home, options } = session;
    assertFormatMigrated(await home.store.format(), commandLine('upgrade', ['finish']));
    assertSameTransport(options.url, url);
    const server = { name, url, ca, id: await enrol(session, url, ca) };
    const { store } = await openAddedServer(home.store, options, server); // Checks its settings.
    let held: string | undefined;
    let warning: string | undefined;
    try {
      [held] = await store.types();
      warning = await warnOfIoThreads(await store.reader());
    } finally {
      await store.close();
    }
    // A cluster that was restored from a backup must not overwrite the data of the original, which may still run.
    if (held !== undefined && !session.map.servers.some(({ id }) => id === server.id))
      throw new Error(`${url} holds ${held} of another copy of this cluster: empty it, or specify another server`);
    const before = session.map.servers.find((each) => each.name === name && each.id === server.id);
    const isRelocated = before !== undefined && before.url !== url;
    const doubt = isRelocated ? await checkOldAddress(options, before, server) : undefined;
    await updateMap(home, (map) => withServer(map, server));
    const note = [warning, doubt].map((text) => (text === undefined ? '' : `Warning: ${text}.\n`)).join('');
    if (isRelocated) return `${note}Changed the address of store server ${name} from ${before.url} to ${url}.\n`;
    return `${note}Store server ${name} is at ${url}. Move a type to it with \`${commandLine('store', ['move', 'events', '--to', name])}\`.\n`;
  });
}

function parseAddress(address: string): string {
  const url = URL.parse(address);
  if (!url?.hostname || !/^rediss?:$/.test(url.protocol) || !/^(\/\d*)?$/.test(url.pathname) || url.search)
    throw new Error('the address is not a Redis URL: use redis://HOST:PORT or rediss://HOST:PORT');
  if (url.username || url.password)
    throw new Error(
      'the address must not contain credentials: each process uses those that it has for the home server',
    );
  return `${url.protocol}//${url.host}${url.pathname}`;
}

function readCa(file: string, url: string): string {
  if (!url.startsWith('rediss:')) throw new Error('--ca-file needs a rediss:// address');
  // Only certificates are stored, even if the file also contains a key.
  const ca = readFileSync(file, 'utf8')
    .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)
    ?.join('\n');
  if (ca && ca.length <= CA_BYTES_MAX) return ca;
  throw new Error(`--ca-file ${file} must contain PEM-encoded certificates, at most ${CA_BYTES_MAX} bytes`);
}

/** Records on the server which cluster it belongs to, copies the users, and returns the server's id. Idempotent. */
async function enrol({ home, options }: StoreSession, url: string, ca = options.ca): Promise<string> {
  const tls = url.startsWith('rediss:') ? ca : undefined;
  const link = await RedisLink.open({ ...options, url, ca: tls, scripts: [], name: 'troupe.store' }).catch(
    (error: Error) => {
      throw new Error(error.message.replace('--store-ca-file', '--ca-file'));
    },
  );
  try {
    const key = `${clusterTag(options.cluster)}:cluster`;
    const homeLink = await home.store.reader();
    const homeId = (await homeLink.call('HGET', key, 'birth')) as string;
    const [id, owner] = (await link.call('HMGET', key, 'birth', 'home')) as (string | null)[];
    if (id && owner !== homeId)
      throw new Error(
        `${link.where} is the home server, or holds another cluster named ${options.cluster}: specify another server`,
      );
    await copyUsers(homeLink, link, options.cluster);
    if (!id) await link.call('HSET', key, 'birth', link.runId, 'home', homeId);
    return id ?? link.runId;
  } finally {
    link.close();
  }
}

/** Adding a server again under its name changes its address or CA. */
function withServer(map: StoreMap, server: AddedServer): StoreMap {
  const others = map.servers.filter(({ name }) => name !== server.name);
  const twin = others.find(({ id }) => id === server.id);
  if (twin) throw new Error(`${server.url} is already store server ${twin.name}`);
  const before = map.servers.find(({ name }) => name === server.name);
  if (before && before.id !== server.id)
    throw new Error(
      `store server ${server.name} exists, and ${server.url} does not have its data: choose another name`,
    );
  if (others.length >= ADDED_SERVERS_MAX) throw new Error(`at most ${ADDED_SERVERS_MAX} store servers can be added`);
  return { ...map, servers: [...others, server] };
}

/** Tries every server before it reports a failure. */
export function syncUsers(flags: StoreOptions): Promise<string> {
  return withStoreSession(flags, async ({ home, map, server }) => {
    const copies = map.servers.map(async ({ name }) =>
      copyUsers(await home.store.reader(), await server(name).store.reader(), home.cluster),
    );
    await Promise.allSettled(copies);
    await Promise.all(copies);
    return "All store servers have the home server's users.\n";
  });
}

/** The server need not respond. */
export function removeServer(name: string, flags: StoreOptions): Promise<string> {
  return withStoreSession(flags, async (session) => {
    const { home, map, server } = session;
    if (name === HOME) throw new Error('the home server cannot be removed');
    if (!map.servers.some((each) => each.name === name)) server(name); // Throws.
    assertEmpty(map, name);
    if (map.move && map.move.phase !== 'copying' && isInMove(map, name))
      await settleMove(server, map.move.number, name);
    await updateMap(home, (now) => {
      assertEmpty(now, name);
      if (isInMove(now, name)) throw new Error(`${now.move!.type} is being moved to ${now.move!.to}: try again later`);
      return { ...now, servers: now.servers.filter((each) => each.name !== name) };
    });
    return `Removed store server ${name}. ${await adviseOnStopping(session, name)}.\n`;
  });
}

/** Another store server may be a database of the same Redis process. */
async function adviseOnStopping({ map, server, options }: StoreSession, name: string): Promise<string> {
  const runIdOf = async (one: string): Promise<string> => (await server(one).store.reader()).runId;
  const own = await runIdOf(name).catch(() => undefined);
  const unknown: string[] = [];
  for (const other of [HOME, ...map.servers.map((each) => each.name)].filter((each) => each !== name)) {
    const runId = await runIdOf(other).catch(() => undefined);
    if (runId === undefined) unknown.push(other);
    else if (runId === own) return `Keep its Redis running, which also serves ${other}`;
  }
  const findOthers = async (): Promise<string[]> => findOtherData(await server(name).store.reader(), options.cluster);
  if (own !== undefined) unknown.push(...(await findOthers().catch(() => ['another cluster'])));
  if (unknown.length === 0) return 'You can stop it';
  return `Before you stop it, check that its Redis does not also serve ${unknown.join(', ')}`;
}

const isInMove = ({ move }: StoreMap, name: string): boolean => move?.from === name || move?.to === name;

function assertEmpty(map: StoreMap, name: string): void {
  const types = map.types.filter(([, server]) => server === name).map(([type]) => type);
  if (types.length > 0)
    throw new Error(
      `store server ${name} holds ${types.join(', ')}: first run \`${commandLine('store', ['move', types[0]!, '--to', HOME])}\``,
    );
}
