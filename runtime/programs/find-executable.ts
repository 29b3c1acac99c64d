/** The search for installed programs. */
import { existsSync } from 'node:fs';
import path from 'node:path';

const SYSTEM_DIRECTORIES = ['/usr/sbin', '/sbin', '/usr/local/sbin', '/usr/bin', '/bin'];
/** The PATH of a user lacks the sbin directories, and that of sudo on RHEL lacks /usr/local. */
const EXTRA_DIRECTORIES = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/sbin'];

/** Leaves out relative entries, which would run whatever the working directory contains. */
export const pathDirectories = (environment = process.env): string[] =>
  (environment['PATH'] ?? '').split(path.delimiter).filter((directory) => path.isAbsolute(directory));

/** The PATH, and then `extra`. Skips node_modules/.bin, where `nft` is an unrelated JavaScript tool. */
export const searchedDirectories = (extra: readonly string[] = EXTRA_DIRECTORIES): string[] =>
  [...pathDirectories(), ...extra].filter((directory) => !directory.endsWith('/node_modules/.bin'));

/** Returns the absolute path of the first match, or undefined if the program is not installed. */
export const findExecutable = (name: string, directories = searchedDirectories()): string | undefined =>
  directories.map((directory) => path.resolve(directory, name)).find((file) => existsSync(file));

/** Ignores the PATH. For the tools with which a node configures the kernel. */
export const findSystemExecutable = (name: string): string | undefined => findExecutable(name, SYSTEM_DIRECTORIES);
