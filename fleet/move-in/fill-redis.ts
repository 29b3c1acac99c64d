/**
 * Copies an embedded store into the data files of a new Redis, using a temporary server that only this process can
 * access.
 */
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
  readonly executable: string;
  /** An existing, empty directory. */
  readonly directory: string;
  /** A free port. */
  readonly port: number;
  readonly cluster: string;
}

const triesMax = 300;
const tryEveryMs = 100;
/** Not copied: each gateway issues its own server certificate for its machine's addresses. */
const serverRecord = 'certificates/server';

/** Resolves with the number of objects once they are on disk. */
export async function fillRedis(redis: NewRedis, from: LmdbStore, rewrite: Rewrite): Promise<number> {
  // Initialize the store in a separate server run: types can start at a later generation only on a Redis process other
  // than the one that the cluster was created on.
  await withServer(redis, async () => {});
  return withServer(redis, async (to) => {
    for (const name of from.recordNames()) {
      const bytes = await from.getRecord(name);
      if (bytes && name !== serverRecord) await to.putRecord(name, bytes);
    }
    return copyStore(from, to, rewrite);
  });
}

async function useAndClose<T>(store: RedisStore, work: (store: RedisStore) => Promise<T>): Promise<T> {
  try {
    return await work(store);
  } finally {
    await store.close();
  }
}

async function withServer<T>(redis: NewRedis, work: (store: RedisStore) => Promise<T>): Promise<T> {
  const { executable, directory, port, cluster } = redis;
  const ports = processPorts(silentLogger, new Progress());
  const password = Buffer.from(ports.random.bytes(32)).toString('hex');
  const server = spawn('setpriv', ['--pdeathsig', 'TERM', executable, '-'], {
    cwd: directory,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  let lastOutput = '';
  server.stdout.on('data', (text) => (lastOutput = String(text)));
  const exited = once(server, 'close');
  server.stdin.on('error', () => {}); // The server may have exited already, which is reported below.
  server.stdin.end(
    `bind 127.0.0.1\nport ${port}\nrequirepass ${password}\nappendonly yes\nappendfsync always\nsave ""\n`,
  );
  const access = { url: `redis://127.0.0.1:${port}`, password, cluster, incarnation: 'move-in' };
  // No client will read the change log from before the migration, and the log would store every object a second time.
  const open = () =>
    RedisStore.open({ ...ports, ...access, durability: { level: 'fsync' }, limits: { logEntriesMax: 1 } });
  try {
    for (let tries = 1; ; tries++, await pause(tryEveryMs)) {
      const store = await open().catch((error: Error) => error);
      if (!(store instanceof Error)) return await useAndClose(store, work);
      if (server.exitCode !== null) throw new Error(`failed to start Redis: ${lastOutput.trim().split('\n').at(-1)}`);
      if (tries === triesMax) throw store;
    }
  } finally {
    server.kill('SIGTERM');
    await exited;
  }
}
