/** What an edge is on its machine: the user that it runs as, and the certificate that it shows for hosts that have none. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { OWN_CERTIFICATE } from './haproxy/certificate-files.js';

const RENEW_MS = 30 * 86_400_000;

/** The same as before while it is good: people may have told their browsers to take it. */
export async function ownCertificate(folder: string, nowMs: number, make: () => Promise<string>): Promise<string> {
  try {
    const kept = readFileSync(path.join(folder, OWN_CERTIFICATE), 'utf8');
    const { validFromDate, validToDate } = new X509Certificate(kept);
    if (validFromDate.getTime() <= nowMs && validToDate.getTime() > nowMs + RENEW_MS) return kept;
  } catch {
    // There is none yet.
  }
  return make();
}

/** Debian's package brings a user of that name. Undefined for who isn't root, and can't become another. */
export function ownUser(): { readonly uid: number; readonly gid: number } | undefined {
  if (process.geteuid?.() !== 0) return undefined;
  const users = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .map((line) => line.split(':'));
  const user = users.find(([name]) => name === 'haproxy') ?? users.find(([name]) => name === 'nobody');
  return user && { uid: Number(user[2]), gid: Number(user[3]) };
}
