/** The state of one load: its file access, its warnings and its limits. */
import { ComposeError, type ComposeWarning, type LoadPorts, type Position } from '../project.js';
import { Budget, ENTRY_CHARACTERS, FILE_BYTES_MAX } from './text/budget.js';
import { type Assignment, parseEnvFile } from './text/env-file.js';
import type { Reporter } from './text/interpolate.js';

export type Variables = ReadonlyMap<string, string>;

/** Files can include each other many times over without a cycle. */
const READS_MAX = 5_000;
/** Bounds the output for a file with thousands of unset variables. */
const WARNINGS_MAX = 200;

export class Session implements Reporter {
  readonly budget = new Budget();
  readonly #warnings = new Map<string, ComposeWarning>();
  #reads = 0;
  #standardInput: Promise<Uint8Array> | undefined;

  constructor(private readonly ports: LoadPorts) {}

  get warnings(): ComposeWarning[] {
    return [...this.#warnings.values()];
  }

  readonly warn = (reason: string, { file, line }: Partial<Position> = {}): void => {
    if (this.#warnings.size < WARNINGS_MAX && !this.#warnings.has(reason))
      this.#warnings.set(reason, { file, line, reason });
  };

  /** `at` is where the path was written, for errors. */
  kindOf(path: string, at?: Position): Promise<'file' | 'directory' | undefined> {
    return this.ports.kindOf(path).catch((error) => failToRead(path, causeOf(error), at));
  }

  async read(path: string, at?: Position): Promise<Uint8Array> {
    if (++this.#reads > READS_MAX) failToRead(path, `the project reads more than ${READS_MAX} files`, at);
    const kind = path === '-' ? 'file' : await this.kindOf(path, at);
    if (kind !== 'file') failToRead(path, kind ? 'it is a directory' : 'no such file', at);
    const start = () => this.ports.read(path, FILE_BYTES_MAX).catch((error) => failToRead(path, causeOf(error), at));
    const bytes = await (path === '-' ? (this.#standardInput ??= start()) : start());
    if (bytes.length > FILE_BYTES_MAX) failToRead(path, `it is larger than ${FILE_BYTES_MAX / 1024 / 1024} MiB`, at);
    this.budget.spend(at ?? { file: path }, bytes.length);
    return bytes;
  }

  /** Adds the variables of `.env` files. Later files win over earlier ones, and `outer` wins over all. */
  async withEnvFiles(outer: Variables, files: readonly string[], at?: Position): Promise<Variables> {
    const read = new Map<string, Assignment>();
    for (const file of files)
      parseEnvFile({ file, bytes: await this.read(file, at) }, read, (name) => outer.get(name), this);
    if (read.size === 0) return outer;
    this.budget.spend(at ?? {}, outer.size * ENTRY_CHARACTERS);
    return new Map([...[...read].map(([name, { value }]) => [name, value] as const), ...outer]);
  }

  /** Returns the directory's `.env`, unless it is missing or a directory, such as a Python environment. */
  async defaultEnvFiles(directory: string): Promise<string[]> {
    const file = `${directory === '/' ? '' : directory}/.env`;
    return (await this.kindOf(file)) === 'file' ? [file] : [];
  }
}

/** Node's messages look like `EACCES: permission denied, open '/a'`. */
const causeOf = (error: unknown): string => /^(?:E[A-Z]+: )?([^,\n]*)/.exec((error as Error).message)![1]!;

function failToRead(path: string, cause: string, at: Position | undefined): never {
  throw new ComposeError(`cannot read ${path === '-' ? 'standard input' : JSON.stringify(path)}: ${cause}`, at);
}
