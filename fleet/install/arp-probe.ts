/**
 * Detects whether a device on the local network has an IPv4 address, using ARP probes (RFC 5227), which firewalls do
 * not block.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { sources } from '../../node-agent/network/perl/sources.mjs';
import { installCommand } from '../../server/dependencies/plan-dependencies.js';

const timeoutMs = 20_000;

/** Resolves with the holder's hardware address, or undefined where the address is unused. Needs root. */
export async function probeAddress(device: string, address: string): Promise<string | undefined> {
  try {
    const { stdout } = await promisify(execFile)('perl', ['-e', sources['arp-probe.pl'], device, address], {
      timeout: timeoutMs,
    });
    return stdout || undefined;
  } catch (error) {
    const { stderr, code } = error as { stderr?: string; code?: unknown };
    throw new Error(code === 'ENOENT' ? `perl is missing: ${installCommand('perl')}` : stderr?.trim() || 'timed out');
  }
}
