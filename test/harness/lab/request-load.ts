/** Sends ten HTTP requests a second to each target, from one process in a network namespace of the lab. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';

export interface LoadTarget {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  /** For the ingress proxy, whose clients keep their connections. Other targets get a connection per request. */
  readonly host?: string;
  /** GET by default. */
  readonly method?: 'GET' | 'POST';
  /** By default, each request has a path of its own. */
  readonly path?: string;
  readonly deadlineMs: number;
}

export interface SentRequest {
  readonly target: string;
  readonly startMs: number;
  readonly isOk: boolean;
}

export class RequestLoad {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #requests: readonly SentRequest[] = [];

  /** `pid` is a process in the namespace. */
  constructor(pid: string | number, targets: readonly LoadTarget[]) {
    const script = path.join(import.meta.dirname, 'request-load-process.js');
    const line = ['-n', '-t', String(pid), process.execPath, script, JSON.stringify(targets)];
    this.#child = spawn('nsenter', line, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    this.#exited = once(this.#child, 'exit');
  }

  /** Returns all requests that have ended; with `waits`, also those that are in flight now. Calls must not overlap. */
  async requests(waits = false): Promise<readonly SentRequest[]> {
    this.#child.send(waits);
    const failed = this.#exited.then(() => Promise.reject(new Error('the load generator has exited')));
    const [ended] = (await Promise.race([once(this.#child, 'message'), failed])) as [SentRequest[]];
    this.#requests = this.#requests.concat(ended);
    return this.#requests;
  }

  stop(): void {
    this.#child.kill();
  }
}
