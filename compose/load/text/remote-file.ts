/** Compose can fetch its files from Git repositories and OCI registries. The loader reads only local ones. */
import { ComposeError, type Position } from '../../project.js';

const REMOTE_FILE = /^([a-z][\w+-]*:\/\/|git@)/;

/** Throws ComposeError for a URL. The message does not quote it, since it may contain a password. */
export function assertLocalFile(path: string, at?: Position): void {
  if (REMOTE_FILE.test(path))
    throw new ComposeError('remote Compose files are not supported: download the file, and give its path', at);
}
