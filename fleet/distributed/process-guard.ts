/**
 * Kills this process's children when it dies, even by SIGKILL, and also where the kernel has no signal for that. A
 * shell in its own session waits for the end of a pipe, whose last line lists them.
 */
import { type Child, startProgram } from '../../runtime/programs/start-program.js';

const SCRIPT = `trap '' HUP INT TERM
while read -r line; do pids=$line; done
[ -z "$pids" ] || kill -s KILL $pids`;

export class ProcessGuard {
  readonly #pids = new Set<number>();
  readonly #shell: Child<['pipe', 'ignore', 'ignore']> = startProgram('/bin/sh', ['-c', SCRIPT, 'troupe-guard'], {
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });

  constructor() {
    this.#shell.stdin.on('error', () => {}); // Somebody has killed the shell.
  }

  guard(pid: number, exited: Promise<unknown>): void {
    this.#pids.add(pid);
    this.#send();
    void exited.then(() => {
      this.#pids.delete(pid);
      this.#send();
    });
  }

  close(): void {
    this.#shell.stdin.end();
  }

  #send(): void {
    this.#shell.stdin.write(`${[...this.#pids].join(' ')}\n`);
  }
}
