/**
 * Controls one HAProxy instance, which outlives the agent: a master process, found again through its socket, and
 * workers that it replaces on each reload.
 */
import { closeSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../../runtime/process/clock.js';
import { sleep } from '../../../runtime/process/clock.js';
import { type ProgramError, runProgram } from '../../../runtime/programs/run-program.js';
import { startProgram } from '../../../runtime/programs/start-program.js';
import { CONFIG_FILE } from './proxy-files.js';
import { ProxySockets } from './proxy-sockets.js';
import { openForWriter } from '../requests/request-pipe.js';

const START_DEADLINE_MS = 30_000;
const POLL_MS = 50;
const MASTER_SOCKET_WAIT_MS = 1_000;
const LOG_CHARACTERS_MAX = 2_000;

/** The message is HAProxy's own output. */
export class ProxyRefusedError extends Error {
  override readonly name = 'ProxyRefusedError';
}

export class Haproxy {
  readonly #sockets: ProxySockets;

  constructor(
    private readonly executable: string,
    private readonly directory: string,
    private readonly clock: Clock,
  ) {
    this.#sockets = new ProxySockets(directory);
  }

  /** The pid of the master process; undefined if it is not running. */
  async pid(): Promise<number | undefined> {
    const pid = /^(\d+)\s+master/m.exec(await this.#processes())?.[1];
    return pid === undefined ? undefined : Number(pid);
  }

  /** The master re-executes itself on each reload, and is briefly unresponsive. */
  async #processes(): Promise<string> {
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      try {
        return await this.#sockets.request('master.sock', 'show proc');
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT' || waitedMs >= MASTER_SOCKET_WAIT_MS) return '';
        await sleep(this.clock, POLL_MS);
      }
    }
  }

  /** Rejects with ProxyRefusedError if the configuration in the directory is invalid. */
  async check(directory: string): Promise<void> {
    await runProgram(this.executable, ['-c', '-C', directory, '-f', CONFIG_FILE]).catch((error: ProgramError) => {
      throw new ProxyRefusedError(error.stderr.trim() || error.message);
    });
  }

  /** Resolves once HAProxy serves the configuration called `name`. Rejects with ProxyRefusedError. */
  async start(name: string): Promise<void> {
    const logFile = path.join(this.directory, 'haproxy.log');
    const requests = await openForWriter(this.directory);
    const log = openSync(logFile, 'w', 0o600);
    const flags = ['-W', '-q', '-S', 'unix@master.sock,mode,600', '-C', this.directory, '-f', CONFIG_FILE];
    const child = startProgram(this.executable, flags, { detached: true, stdio: ['ignore', log, log, requests] });
    for (const fd of [log, requests]) closeSync(fd);
    let hasEnded = false;
    child.on('error', () => (hasEnded = true));
    child.on('exit', () => (hasEnded = true));
    child.unref();
    if (await this.#waitUntilServing(name, () => hasEnded)) return;
    if (!hasEnded) child.kill('SIGTERM');
    throw new ProxyRefusedError(
      readFileSync(logFile, 'utf8').trim().slice(0, LOG_CHARACTERS_MAX) || 'HAProxy did not start',
    );
  }

  /**
   * Existing connections survive. Rejects with ProxyRefusedError if the new worker fails; the old one then keeps
   * serving.
   */
  async reload(name: string): Promise<void> {
    const failures = await this.#failures();
    await this.#sockets.request('master.sock', 'reload');
    let polls = 0;
    const hasFailed = async () => ++polls % 10 === 0 && (await this.#failures()) > failures;
    if (!(await this.#waitUntilServing(name, hasFailed)))
      throw new ProxyRefusedError('the new HAProxy worker did not start');
  }

  /** One command of the runtime API. */
  sendCommand(text: string, payload?: string): Promise<string> {
    return this.#sockets.request('worker.sock', text, payload);
  }

  /** Terminates HAProxy with its connections. Resolves once it has exited. */
  async terminate(): Promise<void> {
    const pid = await this.pid();
    if (pid === undefined) return;
    process.kill(pid, 'SIGTERM');
    for (let waitedMs = 0; waitedMs < START_DEADLINE_MS && isAlive(pid); waitedMs += POLL_MS)
      await sleep(this.clock, POLL_MS);
  }

  close(): void {
    this.#sockets.close();
  }

  async #waitUntilServing(name: string, hasFailed: () => boolean | Promise<boolean>): Promise<boolean> {
    for (let waitedMs = 0; waitedMs < START_DEADLINE_MS; waitedMs += POLL_MS) {
      const info = await this.#sockets.request('worker.sock', 'show info').catch(() => '');
      if (info.includes(`description: ${name}`)) return true;
      if (await hasFailed()) return false;
      await sleep(this.clock, POLL_MS);
    }
    return false;
  }

  async #failures(): Promise<number> {
    return Number(/\[failed: (\d+)\]/.exec(await this.#processes())?.[1] ?? 0);
  }
}

/** After the agent has restarted under its PID, nothing reaps HAProxy. It then stays a zombie. */
function isAlive(pid: number): boolean {
  try {
    return !/^State:\tZ/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
