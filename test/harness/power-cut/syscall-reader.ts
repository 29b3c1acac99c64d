/**
 * Parses the output of `strace -f -y -xx` into disk events. It fails on any call that could change the data file
 * invisibly, because the recording would then prove nothing.
 */
import type { DiskEvent } from './disk-event.js';

/** The system calls that are recorded, and those that would make the recording incomplete. */
export const TRACED =
  '/^(p?writev?(64|2)?|pwritev2|lseek|f?(data)?sync|syncfs|sync_file_range|f?truncate(64)?|fallocate|msync|mmap|copy_file_range|splice|sendfile|rename(at2?)?|mkdir(at)?|openat|close)$';

interface Call {
  readonly name: string;
  readonly args: string;
  /** The event that was added when the call started. */
  readonly event: number | undefined;
}

const LINE = /^(\d+) +(?:<\.\.\. (\w+) resumed>|(\w+)\()(.*)$/s;
const UNFINISHED = ' <unfinished ...>';
const RESULT = /\) += (-?\d+|0x[0-9a-f]+|\?)(?:<[^>]*>)?(?: .*)?$/s;
const DESCRIPTOR = /^(\d+)<([^>]*)>/;

export class SyscallReader {
  readonly #pending = new Map<string, Call>();
  /** Descriptors opened with O_SYNC or O_DSYNC. */
  readonly #synced = new Set<string>();
  readonly #positions = new Map<string, number>();

  /** Appends to `events`. Files below `root` are recorded. Lines written to the file `told` become acknowledgements. */
  constructor(
    private readonly root: string,
    private readonly told: string,
    private readonly events: DiskEvent[],
  ) {}

  line(line: string): void {
    const [, thread, resumed, called, rest] = LINE.exec(line) ?? [];
    if (thread === undefined || rest === undefined) return;
    if (resumed !== undefined) {
      const call = this.#pending.get(thread);
      this.#pending.delete(thread);
      if (call) this.#ended(call, call.args, rest);
      return;
    }
    const name = called as string;
    const unfinished = rest.endsWith(UNFINISHED);
    const args = unfinished ? rest.slice(0, -UNFINISHED.length) : rest;
    const call = { name, args, event: this.#begun(name, args) };
    if (unfinished) this.#pending.set(thread, call);
    else this.#ended(call, args, args);
  }

  /** Adds the event of a call that takes effect at some point between its start and its completion. */
  #begun(name: string, args: string): number | undefined {
    if (name === 'rename' || name === 'renameat' || name === 'renameat2') {
      const [path, to] = strings(args);
      return path && to && this.#isOurs(to.toString())
        ? this.#add({ kind: 'rename', path: path.toString(), to: to.toString() })
        : undefined;
    }
    const { fd, path } = descriptor(args);
    if (path === this.told && name === 'write') {
      for (const line of data(args).toString().split('\n')) if (line) this.#add({ kind: 'told', line });
      return undefined;
    }
    if (fd === undefined || path === undefined || !this.#isOurs(path)) {
      if (name === 'mmap') this.#refuseSharedMap(args);
      return undefined;
    }
    // Preallocating space past the end of the file does not change its content.
    if (name === 'fallocate' && /^[^,]*, FALLOC_FL_KEEP_SIZE,/.test(args)) return undefined;
    const synced = this.#synced.has(fd);
    switch (name) {
      case 'pwrite64':
        return this.#add({
          kind: 'write',
          path,
          offset: Number(/, (\d+)(?:\)|$)/.exec(afterStrings(args))?.[1]),
          bytes: data(args),
          synced,
        });
      case 'write':
      case 'writev': {
        const bytes = data(args);
        const offset = this.#positions.get(fd) ?? 0;
        this.#positions.set(fd, offset + bytes.length);
        return this.#add({ kind: 'write', path, offset, bytes, synced });
      }
      case 'fsync':
      case 'fdatasync':
        return this.#add({ kind: 'sync', path });
      case 'ftruncate':
        return this.#add({ kind: 'truncate', path, size: Number(/, (\d+)/.exec(args)?.[1]) });
      case 'lseek':
      case 'close':
        return undefined;
      default:
        throw new Error(`the recording can't follow ${name}(${args.slice(0, 200)}`);
    }
  }

  #ended({ name, args, event }: Call, first: string, rest: string): void {
    const result = RESULT.exec(rest)?.[1];
    // The process was killed during the call, which may or may not have taken effect.
    if (result === undefined || result === '?') return;
    if (event !== undefined) {
      this.#checkWhole(event, result);
      this.#add({ kind: 'end', of: event });
      return;
    }
    if (name === 'openat' && /^\d+$/.test(result)) {
      this.#positions.set(result, 0);
      if (/O_D?SYNC/.test(first)) this.#synced.add(result);
      else this.#synced.delete(result);
    } else if (name === 'lseek') {
      const { fd } = descriptor(args);
      if (fd !== undefined) this.#positions.set(fd, Number(result));
    } else if (name === 'mkdir' && result === '0') {
      const path = strings(args)[0]?.toString() ?? '';
      if (this.#isOurs(path)) this.#add({ kind: 'mkdir', path });
    }
  }

  #checkWhole(event: number, result: string): void {
    const made = this.events[event] as DiskEvent;
    const wanted = made.kind === 'write' ? made.bytes.length : 0;
    if (Number(result) !== wanted) throw new Error(`${made.kind} ended with ${result} instead of ${wanted}`);
  }

  /** LMDB reads through mmap. With MDB_WRITEMAP it would also write that way, which strace cannot see. */
  #refuseSharedMap(args: string): void {
    const path = /, \d+<([^>]*)>/.exec(args)?.[1];
    if (!/PROT_WRITE/.test(args) || !/MAP_SHARED/.test(args) || path === undefined) return;
    if (unhex(path).toString().endsWith('/data.mdb'))
      throw new Error('the data file is written through a map, which this recording does not see');
  }

  #isOurs(path: string): boolean {
    return path === this.root || (path.startsWith(`${this.root}/`) && !/\/lock(\.pid|\.mdb)?$/.test(path));
  }

  #add(event: DiskEvent): number {
    return this.events.push(event) - 1;
  }
}

function descriptor(args: string): { fd?: string; path?: string } {
  const [, fd, path] = DESCRIPTOR.exec(args) ?? [];
  return fd === undefined || path === undefined ? {} : { fd, path: unhex(path).toString() };
}

const unhex = (text: string): Buffer => Buffer.from(text.replaceAll('\\x', ''), 'hex');

/** Nothing else in strace's output contains quotes. */
function strings(args: string): Buffer[] {
  const parts = args.split('"');
  if (parts.some((part, i) => i % 2 === 0 && i > 0 && part.startsWith('...')))
    throw new Error('strace has cut a string off');
  return parts.filter((_, i) => i % 2 === 1).map(unhex);
}

const data = (args: string): Buffer => Buffer.concat(strings(args));
const afterStrings = (args: string): string => args.slice(args.lastIndexOf('"') + 1);
