/** The port for starting a process as root. */
import type { Readable, Writable } from 'node:stream';

/** The subset of a child process that is needed here. The output streams end when the process exits. */
export interface RootProcess {
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  kill(): void;
}

/** What a process needs beyond the machine's files and processes. */
export interface RootNeeds {
  readonly hasNetwork?: boolean;
  readonly capabilities?: readonly string[];
}

export type StartAsRoot = (command: readonly string[], needs?: RootNeeds) => Promise<RootProcess>;
