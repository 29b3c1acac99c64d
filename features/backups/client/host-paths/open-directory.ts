/** A directory whose entries are reached without resolving its path again, so that no swapped link redirects a write. */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  type Stats,
} from 'node:fs';

/** Names are in latin1, which keeps any bytes. */
const toName = (text: string): string => Buffer.from(text).toString('latin1');

export class OpenDirectory {
  /** Also valid in a child process. Without /proc, it is the plain path. */
  readonly #prefix: string;

  private constructor(
    readonly descriptor: number,
    /** As it was when it was opened, in latin1. Empty for the root directory. */
    private readonly openedAs: string,
  ) {
    const link = `/proc/${process.pid}/fd/${descriptor}`;
    this.#prefix = existsSync(link) ? link : openedAs;
  }

  /**
   * Opens the parent of an absolute path, and returns it with the name of the entry. Creates missing directories.
   * Follows a symbolic link only in the root directory, as backups do.
   */
  static above(path: string): [OpenDirectory, string] {
    const names = toName(path).split('/').slice(1);
    let current = new OpenDirectory(openSync('/', 'r'), '');
    for (const [depth, name] of names.slice(0, -1).entries()) {
      const parent = current;
      try {
        if (!parent.stat(name)) mkdirSync(parent.at(name), 0o755);
        current = parent.open(name, depth === 0);
      } finally {
        parent.close();
      }
    }
    return [current, names.at(-1)!];
  }

  at(name: string): Buffer {
    return Buffer.from(`${this.#prefix}/${name}`, 'latin1');
  }

  /** For messages and comparisons. */
  pathOf(name: string): string {
    return Buffer.from(`${this.openedAs}/${name}`, 'latin1').toString();
  }

  stat(name: string): Stats | undefined {
    return lstatSync(this.at(name), { throwIfNoEntry: false });
  }

  names(): string[] {
    return readdirSync(this.at('.'), 'latin1');
  }

  /** Throws one line if the entry is a symbolic link. */
  open(name: string, followsLink = false): OpenDirectory {
    if (!followsLink && this.stat(name)?.isSymbolicLink())
      throw new Error(`${this.pathOf(name)} is a symbolic link, which a restore does not follow: remove it`);
    const flags = constants.O_RDONLY | constants.O_DIRECTORY | (followsLink ? 0 : constants.O_NOFOLLOW);
    return new OpenDirectory(openSync(this.at(name), flags), `${this.openedAs}/${name}`);
  }

  /** Creates and opens a subdirectory that only this user can enter. */
  createPrivate(name: string): OpenDirectory {
    mkdirSync(this.at(name), 0o700);
    const directory = this.open(name);
    if (fstatSync(directory.descriptor).uid === process.geteuid?.()) return directory;
    directory.close();
    throw new Error(`another user has replaced ${this.pathOf(name)}`);
  }

  /** Opens a subdirectory for the duration of `use`. */
  within<T>(name: string, use: (directory: OpenDirectory) => T): T {
    const directory = this.open(name);
    try {
      return use(directory);
    } finally {
      directory.close();
    }
  }

  close(): void {
    closeSync(this.descriptor);
  }
}
