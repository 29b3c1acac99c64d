import { execFile } from 'node:child_process';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { pauseElf } from '../../../../node-agent/containers/pause-elf.js';
import { skipIf } from '../../../harness/skip-if.js';

// The test executes the binary.
const onX86 = skipIf(process.platform === 'linux' && process.arch === 'x64' ? undefined : 'needs Linux on x86-64');

test('the pause binary is an ELF executable under 300 bytes for both architectures', (t) => {
  for (const [architecture, machine] of [
    ['x86_64', 62],
    ['aarch64', 183],
  ] as const) {
    const elf = pauseElf(architecture);
    t.true(elf.length < 300, `${elf.length}`);
    t.is(elf.toString('latin1', 0, 4), '\x7fELF');
    t.is(elf.readUInt16LE(18), machine);
    t.is(elf.readBigUInt64LE(96), BigInt(elf.length));
  }
});

onX86('the pause process runs until it receives SIGTERM', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'troupe-pause-'));
  const path = join(directory, 'pause');
  await writeFile(path, pauseElf('x86_64'));
  await chmod(path, 0o755);
  const child = execFile(path);
  await new Promise((resolve) => child.once('spawn', resolve));
  t.is(child.exitCode, null);
  const end = new Promise((resolve) => child.once('exit', (code, signal) => resolve(signal ?? code)));
  child.kill('SIGCHLD');
  child.kill('SIGTERM');
  // Exits through its handler, or by the signal if the handler is not installed yet.
  t.true([0, 'SIGTERM'].includes((await end) as string));
  await rm(directory, { recursive: true });
});
