/** Runs commands of the sftp program in a directory of the target. */
import { runProgram } from '../../../runtime/programs/run-program.js';
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import { locationOf } from './target.js';
import { TargetConnection } from './target-connection.js';

/** The paths of 50,000 repositories fit. */
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;

/** Starts in `access.repository`, and returns the lines of the output. */
export async function runSftp(
  access: RepositoryAccess,
  signal: AbortSignal,
  commands: readonly string[],
): Promise<string[]> {
  const location = locationOf(access);
  const [, server, root] = (/^(sftp:\/\/[^/]+)\/(.+)$/.exec(location) ?? /^sftp:([^:]+):(.+)$/.exec(location))!;
  const connection = new TargetConnection(access);
  const running = runProgram('sftp', [...connection.sshFlags, '-b-', server!], {
    signal,
    env: connection.env,
    input: [`cd ${root}`, ...commands].map((line) => `@${line}\n`).join(''),
    outputBytesMax: OUTPUT_BYTES_MAX,
  });
  return (await running.finally(() => connection.close())).split('\n').filter(Boolean);
}
