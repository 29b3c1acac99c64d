/** Finds strace and checks that it works, since some containers forbid tracing. */
import { spawnSync } from 'node:child_process';
import { findServer } from '../programs/debian-binary.js';

/** Returns the binary, or the reason to skip a test. Throws on CI, where nothing is skipped. */
export function findStrace(): { readonly strace: string } | { readonly strace: undefined; readonly why: string } {
  const found = findServer('strace');
  if (found.binary === undefined) return { strace: undefined, why: found.why };
  const { status, stderr } = spawnSync(found.binary, ['-f', '--seccomp-bpf', '-e', 'trace=fsync', 'true']);
  if (status === 0) return { strace: found.binary };
  const why = `strace may not trace here: ${stderr.toString().trim().split('\n').at(-1)}`;
  if (process.env['CI']) throw new Error(`${why}, and on CI nothing is skipped`);
  return { strace: undefined, why };
}
