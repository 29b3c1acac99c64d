/** Runs a Redis server that only this process can access, to build the data files of a store. */
import { once } from 'node:events';
import { waitFor } from '../../client/wait-for.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { startProgram } from '../../runtime/programs/start-program.js';
import { RedisStore } from '../../runtime/snapshots/redis-store.js';
import type { StoreLimits } from '../../runtime/snapshots/store-limits.js';
import { processPorts } from '../../server/process/process-ports.js';
import { Progress } from '../../server/process/progress.js';
import { serverEnvironment } from '../../server/process/server-environment.js';

export interface TemporaryRedis {
  readonly executable: string;
  /** An existing, empty directory. */
  readonly directory: string;
  /** A free port. */
  readonly port: number;
  readonly cluster: string;
}

interface TemporaryStore extends TemporaryRedis {
  /** With `memory`, nothing is written to the directory unless `work` saves it. */
  readonly durability: 'fsync' | 'memory';
  readonly limits?: Partial<StoreLimits>;
  readonly database?: number;
}

const triesMax = 300;
const tryEveryMs = 100;

export async function withTemporaryRedis<T>(
  redis: TemporaryStore,
  work: (store: RedisStore) => Promise<T>,
): Promise<T> {
  const { executable, directory, port, cluster, durability, limits, database = 0 } = redis;
  const ports = processPorts(silentLogger, new Progress());
  const password = Buffer.from(ports.random.bytes(32)).toString('hex');
  const server = startProgram(executable, ['-'], {
    parentDeathSignal: 'SIGTERM',
    cwd: directory,
    env: serverEnvironment(),
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  let lastOutput = '';
  server.stdout.on('data', (text) => (lastOutput = String(text)));
  const exited = once(server, 'close');
  server.stdin.on('error', () => {}); // The server may have exited already, which is reported below.
  const persistence = durability === 'fsync' ? 'appendonly yes\nappendfsync always\n' : '';
  const databases = `databases ${Math.max(16, database + 1)}\n`;
  server.stdin.end(`bind 127.0.0.1\nport ${port}\nrequirepass ${password}\n${persistence}${databases}save ""\n`);
  const access = { url: `redis://127.0.0.1:${port}/${database}`, password, cluster, incarnation: 'temporary' };
  const open = () => RedisStore.open({ ...ports, ...access, durability: { level: durability }, limits });
  try {
    // It counts tries, because each may be slow while the server loads a large file.
    let tries = 0;
    const tolerates = (): boolean => server.exitCode === null && ++tries < triesMax;
    const wait = { deadlineMs: Infinity, intervalMs: tryEveryMs, tolerates };
    const store = await waitFor(wait, open).catch((error: Error) => {
      if (server.exitCode === null) throw error;
      throw new Error(`failed to start Redis: ${lastOutput.trim().split('\n').at(-1)}`);
    });
    try {
      return await work(store);
    } finally {
      await store.close();
    }
  } finally {
    server.kill('SIGTERM');
    await exited;
  }
}
