/**
 * Runs a module of a benchmark in its own process, so that load generator, baseline and Troupe never share an event
 * loop.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';

type Reply = { readonly result: unknown } | { readonly error: string };

export class Subprocess {
  private constructor(private readonly child: ChildProcess) {}

  /** `name` is a compiled file under bench/, such as `load/create-load`. `flags` are Node.js flags. */
  static start(name: string, flags: readonly string[] = []): Subprocess {
    const file = fileURLToPath(new URL(`../${name}.js`, import.meta.url));
    return new Subprocess(fork(file, [], { serialization: 'advanced', execArgv: [...flags] }));
  }

  /** Like `start`, but with a command prefix that execs Node.js, such as `nsenter`. */
  static startUnder([execPath, ...entering]: readonly string[], name: string): Subprocess {
    const file = fileURLToPath(new URL(`../${name}.js`, import.meta.url));
    const execArgv = [...entering, process.execPath];
    return new Subprocess(fork(file, [], { serialization: 'advanced', execPath, execArgv }));
  }

  get pid(): number {
    return this.child.pid!;
  }

  /** Sends one request at a time. Rejects with the subprocess's error. */
  ask<T>(message: unknown): Promise<T> {
    return new Promise((resolve, reject) => {
      const gone = () => reject(new Error('the benchmark subprocess exited before it replied'));
      this.child.once('exit', gone);
      this.child.once('message', (reply: Reply) => {
        this.child.off('exit', gone);
        if ('error' in reply) reject(new Error(reply.error));
        else resolve(reply.result as T);
      });
      this.child.send(message as object);
    });
  }

  /** Stops the subprocess gracefully, so that it writes its CPU profile. */
  async end(): Promise<void> {
    if (this.child.exitCode !== null) return;
    const ended = new Promise((resolve) => this.child.once('exit', resolve));
    this.child.disconnect();
    await ended;
  }

  stop(): Promise<void> {
    if (this.child.exitCode !== null) return Promise.resolve();
    return new Promise((resolve) => {
      this.child.once('exit', () => resolve());
      this.child.kill('SIGKILL');
    });
  }
}

/** Subprocess side: replies to each message from the parent with the result of `handle`, and exits with the parent. */
export function answerParent<M>(handle: (message: M) => unknown): void {
  process.on('disconnect', () => process.exit(0));
  process.on('message', (message: M) => {
    Promise.resolve(handle(message)).then(
      (result) => process.send!({ result }),
      (error: unknown) => process.send!({ error: String((error as Error).stack ?? error) }),
    );
  });
}
