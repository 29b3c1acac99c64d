/**
 * What the programs of this machine have said last, and which are ready: a file, so that `init` and `join` can wait for
 * them and say what is in the way.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';

export interface Told {
  readonly ready: readonly string[];
  /** The last line of each program. */
  readonly last: Readonly<Record<string, string>>;
  /** The error of each process that has exited and has not been restarted yet. */
  readonly failed?: Readonly<Record<string, string>>;
}

/** The launcher's line before each start of a process, which is then no longer ready. */
export const STARTING = 'starting';

/** Programs that say when they are ready. */
const saying = /^(host|gateway|node): (.*\S)/;

/** Version 0.1.0 sends no readiness notification, only this line. */
const releasedReadyLine = / ready after /;

const fileIn = (data: string): string => path.join(data, 'machine', 'told.json');

export class ToldFile {
  #told: Told = { ready: [], last: {} };

  constructor(private readonly data: string) {
    this.#write();
  }

  /** Takes each line that a program prints. */
  hear(line: string): void {
    const [, program = '', words = ''] = saying.exec(line) ?? [];
    if (program === '') return;
    const { ready, last, failed = {} } = this.#told;
    const others = ready.filter((name) => name !== program);
    const { [program]: _, ...failedOthers } = failed;
    const [, error] = /^(?:troupe|error): (.*)/.exec(words) ?? [];
    const heard = { ...last, [program]: words };
    if (words === STARTING) this.#told = { ready: others, last, failed: failedOthers };
    else this.#told = { ready, last: heard, failed: error === undefined ? failed : { ...failed, [program]: error } };
    if (releasedReadyLine.test(words)) this.markReady(program);
    else this.#write();
  }

  /** Records a process's readiness notification. */
  markReady(name: string): void {
    const { ready, last, failed = {} } = this.#told;
    const { [name]: _, ...failedOthers } = failed;
    this.#told = { ready: [...ready.filter((other) => other !== name), name], last, failed: failedOthers };
    this.#write();
  }

  #write(): void {
    try {
      writeFileAtomicSync(fileIn(this.data), JSON.stringify(this.#told), 0o600);
    } catch {
      // A full disk must end nobody.
    }
  }
}

/** Before programs are started again: what the last ones have said is past. */
export const forgetTold = (data: string): void => rmSync(fileIn(data), { force: true });

export function readTold(data: string): Told {
  const file = fileIn(data);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { ready: [], last: {} };
}
