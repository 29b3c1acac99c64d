/** Starts the Chromium that `npm test` found or fetched. */
import { createHash, X509Certificate } from 'node:crypto';
import { type Browser, chromium } from 'playwright-core';
import { deadlineFor } from '../deadlines.js';
import { findServer } from './debian-binary.js';

/** The resolver rule also covers IP addresses, so the browser can reach nothing but loopback. */
const flags = [
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost',
  '--no-proxy-server',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-quic',
  '--disable-gpu',
  '--no-first-run',
];

/** Chromium caches nothing from a server whose certificate error is merely ignored, and the page's retries need the cache. */
function trustFlag(pem: string): string {
  const key = new X509Certificate(pem).publicKey.export({ type: 'spki', format: 'der' });
  return `--ignore-certificate-errors-spki-list=${createHash('sha256').update(key).digest('base64')}`;
}

/** Rejects if there is no Chromium. */
export async function launchChromium(trustedPem?: string): Promise<Browser> {
  const found = findServer('chromium');
  if (found.binary === undefined) throw new Error(found.why);
  return chromium.launch({
    executablePath: found.binary,
    args: trustedPem ? [...flags, trustFlag(trustedPem)] : flags,
    timeout: deadlineFor(),
  });
}
