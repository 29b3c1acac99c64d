/**
 * Drops the TCP resets that reject new connections to the API's virtual IP. If the server has exited while the address
 * is still on this machine, the kernel would refuse clients. With no reply, they retry after a second, when another
 * machine has the address. Resets for established connections that a new owner does not know have different flags and
 * still pass.
 */
import { runExecutable } from '../../node-agent/network/executables.js';

const table = 'troupe-keeper';
/** Idempotent: it creates the table before deleting it. */
const deleteTable = `table ip ${table}\ndelete table ip ${table}\n`;

export async function suppressResets(address: string, port: number): Promise<void> {
  const resetMatch = `ip saddr ${address} tcp sport ${port} tcp flags & (rst | ack) == rst | ack`;
  const lines = [
    `table ip ${table} {`,
    'chain refusals {',
    'type filter hook output priority 0;',
    `${resetMatch} drop`,
    '}',
    '}',
  ];
  await runExecutable('nft', ['-f', '-'], `${deleteTable}${lines.join('\n')}\n`);
}

export async function restoreResets(): Promise<void> {
  await runExecutable('nft', ['-f', '-'], deleteTable);
}
