/** Starts the Chromium that `npm test` found or fetched. */
import { type Browser, chromium } from 'playwright-core';
import { deadlineFor } from './deadlines.js';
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

/** Rejects if there is no Chromium. */
export async function launchChromium(): Promise<Browser> {
  const found = findServer('chromium');
  if (found.binary === undefined) throw new Error(found.why);
  return chromium.launch({ executablePath: found.binary, args: flags, timeout: deadlineFor() });
}
