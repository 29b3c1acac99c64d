/** Locates the servers that `npm test` found or fetched. */
import { spawnSync } from 'node:child_process';

export type ServerBinary = 'chromium' | 'haproxy' | 'nats-server' | 'nginx' | 'redis-server' | 'strace';

export type BinaryLookup =
  { readonly binary: string } | { readonly binary: undefined /** For a skipped test. */; readonly why: string };

/**
 * Returns the binary, or the reason why there is none. Outside of `npm test` it searches the PATH and Debian's
 * directories. On CI a missing server is an error.
 */
export function findServer(program: ServerBinary): BinaryLookup {
  const variable = `TROUPE_TEST_${program.toUpperCase().replace('-', '_')}`;
  const { [variable]: given, [`${variable}_ABSENT`]: why } = process.env;
  if (given) return { binary: given };
  if (why) return { binary: undefined, why };
  // Playwright needs the absolute path of Chromium.
  const binary = [...(program === 'chromium' ? [] : [program]), `/usr/sbin/${program}`, `/usr/bin/${program}`].find(
    (name) =>
      spawnSync(name, [program === 'haproxy' || program === 'nginx' ? '-v' : '--version'], { stdio: 'ignore' })
        .status === 0,
  );
  if (binary) return { binary };
  if (process.env['CI']) throw new Error(`no ${program} was found, and on CI nothing is skipped`);
  return { binary: undefined, why: `no ${program} is on the PATH` };
}
