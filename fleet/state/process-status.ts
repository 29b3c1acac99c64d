/**
 * Records in a file which of this machine's processes are ready and what each printed last, so that `init` and `join`
 * can wait for them and report what is blocking startup.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';

export interface ProcessStatus {
  readonly ready: readonly string[];
  /** The last output line of each process. */
  readonly last: Readonly<Record<string, string>>;
  /** The error of each process that has exited and has not been restarted yet. */
  readonly failed?: Readonly<Record<string, string>>;
  /** When each process last exited by itself, oldest first. */
  readonly exits?: Readonly<Record<string, readonly number[]>>;
}

/** The launcher's line before each start of a process, which is then no longer ready. */
export const STARTING = 'starting';

/** Matches the output lines of the processes that report readiness. */
const statusLinePattern = /^(host(?:-\d+)?|gateway|node): (.*\S)/;

/** The supervisor's line after a process has exited by itself. */
const exitLinePattern = /^([a-z\d-]+) exited \(/;
const EXITS_MAX = 10;

/** A worker's monitor also writes this file, with `ready` and `last` only. */
export const statusFileIn = (data: string): string => path.join(data, 'machine', 'told.json');

export class ProcessStatusFile {
  #status: ProcessStatus = { ready: [], last: {} };
  readonly #exits: Record<string, readonly number[]> = {};

  constructor(private readonly data: string) {
    this.#write();
  }

  /** Records one line of a process's output. */
  recordLine(line: string): void {
    const [, exited] = exitLinePattern.exec(line) ?? [];
    if (exited !== undefined) return this.#recordExit(exited);
    const [, program = '', message = ''] = statusLinePattern.exec(line) ?? [];
    if (program === '') return;
    const { ready, last, failed = {} } = this.#status;
    const others = ready.filter((name) => name !== program);
    const { [program]: _, ...failedOthers } = failed;
    const [, error] = /^(?:troupe|error): (.*)/.exec(message) ?? [];
    const latest = { ...last, [program]: message };
    if (message === STARTING) this.#status = { ready: others, last, failed: failedOthers };
    else this.#status = { ready, last: latest, failed: error === undefined ? failed : { ...failed, [program]: error } };
    this.#write();
  }

  /** Records a process's readiness notification. */
  markReady(name: string): void {
    const { ready, last, failed = {} } = this.#status;
    const { [name]: _, ...failedOthers } = failed;
    this.#status = { ready: [...ready.filter((other) => other !== name), name], last, failed: failedOthers };
    this.#write();
  }

  #recordExit(name: string): void {
    this.#exits[name] = [...(this.#exits[name] ?? []), Date.now()].slice(-EXITS_MAX);
    this.#write();
  }

  #write(): void {
    try {
      writeFileAtomicSync(statusFileIn(this.data), JSON.stringify({ ...this.#status, exits: this.#exits }), 0o600);
    } catch {
      // A full disk must not stop any process.
    }
  }
}

/** Clears the recorded status. Call before the processes are restarted. */
export const clearProcessStatus = (data: string): void => rmSync(statusFileIn(data), { force: true });

export function readProcessStatus(data: string): ProcessStatus {
  const file = statusFileIn(data);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { ready: [], last: {} };
}
