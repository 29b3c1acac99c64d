/** Runs the tests of the Redis store on Valkey: the installed one, or else conda-forge's. */
import { execFile, spawnSync } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { Progress } from '../../../../server/process/progress.js';
import { reportSkip } from '../../runner/parts.js';
import { root } from '../../../harness/source-rules.js';
import { cachedDirectory } from '../../../harness/platforms/debian-root.js';

const TESTS = ['contract/redis-store', 'contract/redis-host-leases', 'integration/store/redis-replies'];

const runs = (program: string): boolean => spawnSync(program, ['--version']).status === 0;

async function findValkey(): Promise<string | undefined> {
  if (runs('valkey-server')) return 'valkey-server';
  if (!runs('micromamba')) return undefined;
  const directory = await cachedDirectory('valkey', async (into) => {
    const args = ['create', '-y', '-q', '-p', path.join(into, 'env'), '-c', 'conda-forge', 'valkey-server'];
    await new Progress().step('Installing Valkey from conda-forge', () => promisify(execFile)('micromamba', args));
  });
  return path.join(directory, 'env', 'bin', 'valkey-server');
}

const valkey = await findValkey();
if (valkey === undefined) reportSkip('the store on Valkey', 'neither valkey-server nor micromamba is installed');
else {
  const ava = path.join(root, 'node_modules', 'ava', 'entrypoints', 'cli.js');
  const files = TESTS.map((name) => path.join('build', 'test', `${name}.test.js`));
  const env = { ...process.env, TROUPE_TEST_REDIS_SERVER: valkey };
  process.exitCode = spawnSync(process.execPath, [ava, ...files], { cwd: root, env, stdio: 'inherit' }).status ?? 1;
}
