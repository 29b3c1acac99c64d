/** Where the real servers are, as `npm test` found them (or fetched them: tools/test-runner/test-servers.ts). */
import { spawnSync } from 'node:child_process';

export type ServerProgram = 'haproxy' | 'nats-server' | 'nginx' | 'redis-server' | 'strace';

export type FoundBinary =
  | { readonly binary: string }
  | { readonly binary: undefined /** For a skipped test. */; readonly why: string };

/** The binary to start, or why there is none. Run outside of `npm test`, the PATH and Debian's places decide. On CI an absent one never gets here. */
export function findServer(program: ServerProgram): FoundBinary {
  const variable = `TROUPE_TEST_${program.toUpperCase().replace('-', '_')}`;
  const { [variable]: given, [`${variable}_ABSENT`]: why } = process.env;
  if (given) return { binary: given };
  if (why) return { binary: undefined, why };
  const binary = [program, `/usr/sbin/${program}`, `/usr/bin/${program}`].find(
    (name) =>
      spawnSync(name, [program === 'haproxy' || program === 'nginx' ? '-v' : '--version'], { stdio: 'ignore' })
        .status === 0,
  );
  if (binary) return { binary };
  if (process.env['CI']) throw new Error(`no ${program} was found, and on CI nothing is skipped`);
  return { binary: undefined, why: `no ${program} is on the PATH` };
}
