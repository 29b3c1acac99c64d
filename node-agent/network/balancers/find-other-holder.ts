/** Finds another device with an address of this machine by ARP probes, which firewalls do not block. */
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { perlArguments } from '../../../runtime/programs/perl-script.js';
import { runProgram } from '../../../runtime/programs/run-program.js';
import { runExecutable } from '../executables.js';
import { sources } from '../perl/sources.mjs';

/** The probes take a second. */
const DEADLINE_MS = 20_000;

/** Resolves with its hardware address. Rejects if the probes cannot be sent. */
export async function findOtherHolder(device: string, address: string): Promise<string | undefined> {
  // The kernel also answers on the machine's other interfaces in the same network.
  const own = (await runExecutable('ip', ['-brief', 'link'])).match(/(?:[0-9a-f]{2}:){5}[0-9a-f]{2}/g) ?? [];
  const args = perlArguments(sources['arp-probe.pl'], [device, address, ...own]);
  return (await runProgram(findSystemExecutable('perl') ?? 'perl', args, { deadlineMs: DEADLINE_MS })) || undefined;
}
