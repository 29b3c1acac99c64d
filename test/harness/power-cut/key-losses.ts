/** Records recorded-keys.ts with strace, and lists what a power cut at any moment could do to its files. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { DiskEvent } from './disk-event.js';
import { RecordedDisk } from './recorded-disk.js';
import { SyscallReader, TRACED } from './syscall-reader.js';

const PROGRAM = fileURLToPath(new URL('recorded-keys.js', import.meta.url));
const NEVER = -1;

export async function keyLosses(strace: string, root: string, ...words: readonly string[]) {
  const trace = join(root, 'trace');
  const flags = ['-f', '-y', '-xx', '-s', '100000', '--seccomp-bpf', '-o', trace, '-e', `trace=${TRACED}`];
  const env = { ...process.env, UV_USE_IO_URING: '0' };
  await promisify(execFile)(strace, [...flags, process.execPath, PROGRAM, root, ...words], { env });
  const events: DiskEvent[] = [];
  const reader = new SyscallReader(root, join(root, 'told'), events);
  for (const line of readFileSync(trace, 'latin1').split('\n')) reader.line(line);

  const disk = new RecordedDisk();
  const problems: string[] = [];
  let acknowledged = 0;
  for (const [at, event] of events.entries()) {
    // A rename may reach the disk at once, before content that was not flushed.
    if (event.kind === 'rename' && !disk.files.get(event.path)?.isDurable())
      problems.push(`${basename(event.to)} can be left empty or torn`);
    disk.apply(at, event, events);
    if (event.kind !== 'told') continue;
    acknowledged++;
    const { file, text } = JSON.parse(event.line) as { file: string; text: string };
    const durable = disk.files.get(file)?.image(() => NEVER, NEVER);
    if (disk.mayBeNameless(file) || durable?.toString() !== text)
      problems.push(`${basename(file)} can be lost after its write returned`);
  }
  return { acknowledged, problems };
}
