/** Inspects the descriptors of every program that runs on the machine, once after it has started. */
import { constants, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import path from 'node:path';

/** Short enough for restic and the Perl scripts. It only samples programs that run for a moment, such as `mount`. */
const POLL_MS = 5;

/** Undefined if the process has exited or closed the descriptor meanwhile. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const commandOf = (pid: number | string) => attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'));
const networkOf = (pid: number | string) => attempt(() => readlinkSync(`/proc/${pid}/ns/net`));

/** How the process has the file open, for each of its descriptors of it. Undefined if it has exited. */
export function accessOf(pid: number | string, file: string): ('read' | 'write')[] | undefined {
  const descriptors = attempt(() => readdirSync(`/proc/${pid}/fd`));
  if (!descriptors?.length) return undefined;
  return descriptors.flatMap((fd) => {
    if (attempt(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) !== file) return [];
    const flags = /^flags:\s*(\d+)/m.exec(attempt(() => readFileSync(`/proc/${pid}/fdinfo/${fd}`, 'utf8')) ?? '');
    if (!flags) return [];
    return Number.parseInt(flags[1]!, 8) & (constants.O_WRONLY | constants.O_RDWR) ? 'write' : 'read';
  });
}

export class DescriptorWatch {
  /** The names of the inspected programs in Troupe's network namespace. */
  readonly inspected = new Set<string>();
  /** The names of all programs that had the file open. */
  readonly holders = new Set<string>();
  readonly #commands = new Map<string, string>();
  readonly #timer = setInterval(() => this.#inspectNewPrograms(), POLL_MS);

  constructor(
    private readonly troupePid: number,
    private readonly file: string,
  ) {}

  stop(): void {
    clearInterval(this.#timer);
  }

  #inspectNewPrograms(): void {
    // Between fork and exec, a child still has Troupe's command line and descriptors.
    const own = commandOf(this.troupePid);
    for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      const command = commandOf(pid);
      if (!command || command === own || this.#commands.get(pid) === command) continue;
      this.#commands.set(pid, command);
      const access = accessOf(pid, this.file);
      if (!access) continue;
      const name = path.basename(command.split(/[\0 ]/)[0]!);
      if (networkOf(pid) === networkOf(this.troupePid)) this.inspected.add(name);
      // The export of the cluster's objects opens the store itself, for reading.
      const isExport = command.includes('\0export-for-agent\0');
      if (access.some((mode) => mode === 'write' || !isExport)) this.holders.add(name);
    }
  }
}
