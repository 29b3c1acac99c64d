/**
 * Runs a server of any build the way `npm start` does. Uses only flags that every released version supports, so that
 * only the builds differ.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, rmSync } from 'node:fs';
import path from 'node:path';
import { targetOf } from '../harness/kubeconfig.js';
import type { Target } from '../harness/target.js';
import { newDataDirectory } from '../harness/troupe-server.js';
import { killTree, treeOf } from './process-tree.js';

export interface StartOptions {
  /** Number of simulated nodes. */
  readonly nodes?: number;
  /** A directory returned by `keep`. The server starts with a copy of its data. */
  readonly founded?: string;
  /** Command prefix. */
  readonly under?: readonly string[];
  /** A data directory that the caller owns. If set, pods run on Docker. */
  readonly onDocker?: string;
}

export class ReleasedServer {
  readonly #folder: string;
  readonly #isOnDocker: boolean;
  readonly #child: ChildProcess;
  readonly #remove = () => rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  readonly #killAtExit = () => {
    killTree(this.pid);
    if (!this.#isOnDocker) this.#remove();
  };

  private constructor(root: string, { nodes = 1, under = [], founded, onDocker }: StartOptions) {
    this.#folder = onDocker ?? newDataDirectory();
    this.#isOnDocker = onDocker !== undefined;
    if (founded !== undefined) cpSync(founded, this.#folder, { recursive: true });
    const up = [path.join(root, 'cli', 'bootstrap.cjs'), 'up', '--data', this.#folder, '--api', '127.0.0.1:0'];
    const runtime = this.#isOnDocker ? ['docker'] : ['simulated', '--nodes', String(nodes)];
    const [program, ...line] = [...under, process.execPath, ...up, '--runtime', ...runtime];
    this.#child = spawn(program!, line, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
    process.once('exit', this.#killAtExit);
  }

  /** Resolves when the server reports that it is ready. Rejects with its output if it exits first. */
  static async start(root: string, options: StartOptions = {}): Promise<ReleasedServer> {
    const server = new ReleasedServer(root, options);
    await server.#ready();
    return server;
  }

  #ready(): Promise<void> {
    let output = '';
    return new Promise((resolve, reject) => {
      this.#child.once('exit', () => reject(new Error(`a server did not become ready: ${output.slice(-600)}`)));
      for (const stream of [this.#child.stdout!, this.#child.stderr!])
        stream.on('data', (bytes: Buffer) => {
          output = (output + bytes.toString()).slice(-10_000);
          if (output.includes('Troupe is ready')) resolve();
        });
    });
  }

  /** The root of the process tree that is measured; the server is the last process in it. */
  get pid(): number {
    return this.#child.pid!;
  }

  get serverPid(): number {
    return treeOf(this.pid).at(-1)!;
  }

  get kubeconfig(): string {
    return path.join(this.#folder, 'admin.kubeconfig');
  }

  get target(): Target {
    return targetOf(this.kubeconfig);
  }

  /** Kills the server and deletes its data. */
  async kill(): Promise<void> {
    await this.#end();
    this.#remove();
  }

  /** Kills the server and returns its data directory, which is deleted when this process exits. */
  async keep(): Promise<string> {
    await this.#end();
    process.once('exit', this.#remove);
    return this.#folder;
  }

  /** Kills the server and its descendants, and keeps its data. */
  async leave(): Promise<void> {
    const ended = once(this.#child, 'exit');
    killTree(this.pid);
    await ended;
    process.off('exit', this.#killAtExit);
  }

  async #end(): Promise<void> {
    const ended = once(this.#child, 'close');
    const server = this.serverPid;
    // A wrapper process such as perf exits on its own, and may still need to write its output.
    process.kill(server, 'SIGKILL');
    await ended;
    process.off('exit', this.#killAtExit); // The PID may be reused.
  }
}
