/**
 * Builds the command line of the script that leases addresses. The script reads the clock immediately before it calls
 * the kernel, so a machine that was frozen after it got a lease cannot wake up and add an address that another machine
 * holds.
 */
import { sources } from '../perl/sources.mjs';

/** The system call number of clock_gettime, by `process.arch`. */
const CLOCK_CALLS: Readonly<Record<string, number>> = { x64: 228, arm64: 113 };

/** Returns the arguments for perl. Throws on an unsupported architecture. */
export function addressScript(): readonly string[] {
  const call = CLOCK_CALLS[process.arch];
  if (call === undefined) throw new Error(`virtual IPs are not supported on the ${process.arch} architecture`);
  return ['-e', sources['lease-addresses.pl'], String(call)];
}
