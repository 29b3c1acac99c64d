/**
 * Owns a test cluster's directory. A shell in its own session waits for the end of a pipe from this process, and then
 * removes the cluster. The kernel closes the pipe too, so a normal exit, a crash and SIGKILL all take this one path.
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { awaitProgram, type ProgramResult } from '../../runtime/programs/await-program.js';
import { type Child, startProgram } from '../../runtime/programs/start-program.js';

/**
 * The arguments are the directory and, with real containers, a command that removes them. The last line of the input is
 * the process to kill, if any, with its descendants, and with its process group if it leads one. A
 * directory whose containers remain is kept: it may have mounts, and its ID finds them.
 */
const SCRIPT = `trap '' HUP INT TERM PIPE
directory=$1 command=
shift
kill_tree() {
  kill -STOP "$1" || return
  for child in $(cat /proc/"$1"/task/*/children || pgrep -P "$1"); do kill_tree "$child"; done
  kill -KILL "$1"
}
while read -r line; do command=$line; done
[ -z "$command" ] || { kill_tree "$command"; kill -KILL -"$command"; } 2> /dev/null
if [ $# -gt 0 ] && [ -e "$directory/cluster-id" ]; then "$@" || exit; fi
rm -rf "$directory" || rm -rf "$directory"`;

export class Watchdog {
  readonly directory = createDirectory();
  readonly #shell: Child<['pipe', 'ignore', 'pipe']>;
  readonly #exited: Promise<ProgramResult>;

  constructor(hasContainers: boolean) {
    const troupe = [process.execPath, process.argv[1]!];
    const down = hasContainers ? [...troupe, 'down', '--purge', '--data', this.directory] : [];
    this.#shell = startProgram('/bin/sh', ['-c', SCRIPT, 'troupe-test-cluster', this.directory, ...down], {
      cwd: '/',
      // PATH and NODE_OPTIONS are meant for the command, and a loader would not be found from this directory.
      env: { ...process.env, NODE_OPTIONS: '', PATH: `${process.env['PATH'] ?? '/bin'}:/usr/bin:/bin` },
      detached: true,
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    this.#exited = awaitProgram(this.#shell);
  }

  /** Names the process that must not outlive this one. Call it with undefined when that process has exited. */
  guardCommand(pid: number | undefined): void {
    this.#shell.stdin.write(`${pid ?? ''}\n`);
  }

  /** Call it after the cluster has stopped. Rejects with one line if something remains. */
  async cleanUp(): Promise<void> {
    this.#shell.stdin.end();
    const { code, stderr, error } = await this.#exited;
    if (code === 0) return;
    const lastLine = error?.message ?? stderr.trim().split('\n').at(-1);
    const cause = lastLine?.replace(/^troupe: /, '') || 'its watchdog was killed';
    throw new Error(
      `failed to remove the test cluster: ${cause}. To try again, run \`troupe down --purge --data ${this.directory}\``,
    );
  }
}

function createDirectory(): string {
  try {
    return mkdtempSync(path.resolve(tmpdir(), 'troupe-test-cluster-'));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new Error(`failed to create a directory in ${tmpdir()} (${code}): set TMPDIR to a writable directory`);
  }
}
