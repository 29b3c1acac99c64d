/** Writes an embedded store into the files of a Redis that has never run. A server of its own does that, which only this process can reach. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { silentLogger } from '../../runtime/process/logger.js';
import { copyStore, type Rewrite } from '../../runtime/snapshots/copy-store.js';
import type { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import { RedisStore } from '../../runtime/snapshots/redis-store.js';
import { processPorts } from '../../server/process/process-ports.js';
import { Progress } from '../../server/process/progress.js';

export interface NewRedis {
  readonly program: string;
  /** It is there, and empty. */
  readonly folder: string;
  /** A free one. */
  readonly port: number;
  readonly cluster: string;
}

const triesMax = 300;
const tryEveryMs = 100;
/** Each gateway makes its own, for the addresses of its machine. */
const serverRecord = 'certificates/server';

/** Resolves with the number of objects, when they are on the disk. */
export async function fillRedis(redis: NewRedis, from: LmdbStore, rewrite: Rewrite): Promise<number> {
  // Types begin with a later generation only on another server process than the one that the cluster was founded on.
  await withServer(redis, async () => {});
  return withServer(redis, async (to) => {
    for (const name of from.recordNames()) {
      const bytes = await from.getRecord(name);
      if (bytes && name !== serverRecord) await to.putRecord(name, bytes);
    }
    return copyStore(from, to, rewrite);
  });
}

async function closedAfter<T>(store: RedisStore, work: (store: RedisStore) => Promise<T>): Promise<T> {
  try {
    return await work(store);
  } finally {
    await store.close();
  }
}

async function withServer<T>(redis: NewRedis, work: (store: RedisStore) => Promise<T>): Promise<T> {
  const { program, folder, port, cluster } = redis;
  const ports = processPorts(silentLogger, new Progress());
  const password = Buffer.from(ports.random.bytes(32)).toString('hex');
  const server = spawn('setpriv', ['--pdeathsig', 'TERM', program, '-'], {
    cwd: folder,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  let said = '';
  server.stdout.on('data', (text) => (said = String(text)));
  const ended = once(server, 'close');
  server.stdin.on('error', () => {}); // It may have ended already, which is said below.
  server.stdin.end(
    `bind 127.0.0.1\nport ${port}\nrequirepass ${password}\nappendonly yes\nappendfsync always\nsave ""\n`,
  );
  const access = { url: `redis://127.0.0.1:${port}`, password, cluster, incarnation: 'move-in' };
  // Nobody will follow the log from before the move, and it would hold each object a second time.
  const open = () =>
    RedisStore.open({ ...ports, ...access, durability: { level: 'fsync' }, limits: { logEntriesMax: 1 } });
  try {
    for (let tries = 1; ; tries++, await pause(tryEveryMs)) {
      const store = await open().catch((error: Error) => error);
      if (!(store instanceof Error)) return await closedAfter(store, work);
      if (server.exitCode !== null) throw new Error(`Redis doesn't start: ${said.trim().split('\n').at(-1)}`);
      if (tries === triesMax) throw store;
    }
  } finally {
    server.kill('SIGTERM');
    await ended;
  }
}
