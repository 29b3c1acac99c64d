/** A watch that resumes when the server closes it, as kube-apiserver does when a watcher falls behind. */
import type { H2Connection } from './h2-connection.js';
import { lineSplitter } from './lines.js';

/** Starts with all existing objects and runs until the connection closes. `path` may include a query. */
export function watchLines(connection: H2Connection, path: string, onLine: (line: Buffer) => void, after = '0'): void {
  let last: Buffer | undefined;
  const data = lineSplitter((line) => onLine((last = line)));
  // An error event has no resourceVersion, so the next watch starts from scratch.
  const end = () => watchLines(connection, path, onLine, last ? (versionIn(last) ?? '0') : after);
  connection.get(`${path}${path.includes('?') ? '&' : '?'}watch=1&resourceVersion=${after}`, { data, end });
}

const versionIn = (line: Buffer): string | undefined => /"resourceVersion":"(\d+)"/.exec(line.toString())?.[1];
