/** Rereads a file of CA certificates for each connection, so that a CA can be rotated without a restart. */
import { readFileSync } from 'node:fs';

/**
 * `initial` is the content at startup. While the file is unreadable, or is being written, the last content stays in
 * effect. An empty CA would make a client trust the machine's CAs.
 */
export function followCaFile(file: string, initial: string): () => string {
  let pem = initial;
  return () => {
    pem = readCertificates(file) ?? pem;
    return pem;
  };
}

function readCertificates(file: string): string | undefined {
  try {
    const text = readFileSync(file, 'utf8');
    return text.lastIndexOf('-----END ') > text.lastIndexOf('-----BEGIN ') ? text : undefined;
  } catch {
    return undefined;
  }
}
