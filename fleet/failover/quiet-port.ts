/**
 * A port that refuses nobody. While an address is still here but its server has ended, the kernel would refuse whoever connects; without an answer clients ask again after a second, when another
 * machine has the address. Connections that the next owner doesn't know are ended as ever, since those answers look otherwise.
 */
import { runProgram } from '../../node-agent/network/machine-program.js';

const table = 'troupe-keeper';
/** Repeatable. */
const removed = `table ip ${table}\ndelete table ip ${table}\n`;

export async function quietPort(address: string, port: number): Promise<void> {
  const refusal = `ip saddr ${address} tcp sport ${port} tcp flags & (rst | ack) == rst | ack`;
  const lines = [
    `table ip ${table} {`,
    'chain refusals {',
    'type filter hook output priority 0;',
    `${refusal} drop`,
    '}',
    '}',
  ];
  await runProgram('nft', ['-f', '-'], `${removed}${lines.join('\n')}\n`);
}

export async function endQuiet(): Promise<void> {
  await runProgram('nft', ['-f', '-'], removed);
}
