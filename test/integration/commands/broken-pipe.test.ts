import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';

const program = path.join(fileURLToPath(new URL('../../../..', import.meta.url)), 'cli', 'bootstrap.cjs');

test('a command whose output pipe is closed completes without an error', async (t) => {
  const child = spawn(process.execPath, [program, 'completion', 'bash'], { stdio: ['ignore', 'pipe', 'pipe'] });
  child.stdout.destroy();
  let complaints = '';
  child.stderr.on('data', (bytes: Buffer) => (complaints += bytes.toString()));
  const [code] = await once(child, 'close');
  t.deepEqual([code, complaints], [0, '']);
});
