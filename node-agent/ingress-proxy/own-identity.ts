/** The ingress proxy's identity on its node: the user that it runs as, and its fallback certificate. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { DEFAULT_CERTIFICATE } from './haproxy/certificate-files.js';

const RENEW_MS = 30 * 86_400_000;

/** Whether the certificate is not yet valid or expires soon. */
export function isRenewalDue(pem: string, nowMs: number): boolean {
  const { validFromDate, validToDate } = new X509Certificate(pem);
  return nowMs < validFromDate.getTime() || validToDate.getTime() <= nowMs + RENEW_MS;
}

/** Reuses the existing certificate while it is valid, because users may have told their browsers to trust it. */
export async function ownCertificate(directory: string, nowMs: number, make: () => Promise<string>): Promise<string> {
  try {
    const persisted = readFileSync(path.join(directory, DEFAULT_CERTIFICATE), 'utf8');
    if (!isRenewalDue(persisted, nowMs)) return persisted;
  } catch {
    // There is no certificate yet.
  }
  return make();
}

/** Debian's package creates the user `haproxy`. Undefined if the agent is not root and so cannot switch users. */
export function ownUser(): { readonly uid: number; readonly gid: number } | undefined {
  if (process.geteuid?.() !== 0) return undefined;
  const users = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .map((line) => line.split(':'));
  const user = users.find(([name]) => name === 'haproxy') ?? users.find(([name]) => name === 'nobody');
  return user && { uid: Number(user[2]), gid: Number(user[3]) };
}
