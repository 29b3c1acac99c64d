/**
 * Detects whether a device on the local network has an IPv4 address, using ARP probes (RFC 5227), which firewalls do
 * not block.
 */
import { perlArguments } from '../../runtime/programs/perl-script.js';
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';
import { sources } from '../../node-agent/network/perl/sources.mjs';
import { installCommand } from '../../server/dependencies/plan-dependencies.js';

const timeoutMs = 20_000;

/** Resolves with the holder's hardware address, or undefined where the address is unused. Needs root. */
export async function probeAddress(device: string, address: string): Promise<string | undefined> {
  try {
    const args = perlArguments(sources['arp-probe.pl'], [device, address]);
    return (await runProgram('perl', args, { deadlineMs: timeoutMs })) || undefined;
  } catch (error) {
    const { stderr, code } = error as ProgramError;
    throw new Error(code === 'ENOENT' ? `perl is missing: ${installCommand('perl')}` : stderr.trim() || 'timed out');
  }
}
