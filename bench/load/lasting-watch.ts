/** A watch that goes on where the server ended it, as kube-apiserver does with one that falls behind. */
import type { H2Connection } from './h2-connection.js';
import { lineSplitter } from './lines.js';

/** Begins with all that is there, and lasts as long as the connection. `path` may have a query. */
export function watchLines(connection: H2Connection, path: string, onLine: (line: Buffer) => void, after = '0'): void {
  let last: Buffer | undefined;
  const data = lineSplitter((line) => onLine((last = line)));
  // An error has no version, and then the next one begins anew.
  const end = () => watchLines(connection, path, onLine, last ? (versionIn(last) ?? '0') : after);
  connection.get(`${path}${path.includes('?') ? '&' : '?'}watch=1&resourceVersion=${after}`, { data, end });
}

const versionIn = (line: Buffer): string | undefined => /"resourceVersion":"(\d+)"/.exec(line.toString())?.[1];
