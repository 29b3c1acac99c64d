/** Starts the Chromium that `npm test` found or fetched. */
import { fileURLToPath } from 'node:url';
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

const launcher = fileURLToPath(new URL('../../../test/harness/chromium-launcher.pl', import.meta.url));
/** The numbers of prctl and socket, for the launcher. */
const SYSCALLS: Readonly<Record<string, string>> = { 'linux-x64': '157,41', 'linux-arm64': '167,198' };

/** Rejects if there is no Chromium. */
export async function launchChromium(): Promise<Browser> {
  const found = findServer('chromium');
  if (found.binary === undefined) throw new Error(found.why);
  const syscalls = SYSCALLS[`${process.platform}-${process.arch}`];
  const env = { ...process.env, TROUPE_CHROMIUM: found.binary, TROUPE_SYSCALLS: syscalls ?? '' };
  return chromium.launch({
    executablePath: syscalls ? launcher : found.binary,
    env,
    args: flags,
    timeout: deadlineFor(),
  });
}
