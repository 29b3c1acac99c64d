/** Drops packets between the machines of a cloud. Clients in the router's namespace still reach every machine. */
import { execFileSync } from 'node:child_process';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import type { BareLab } from '../../../tools/lab/bare-lab.js';

/** Replaces the dropped packets with those that the nftables expressions match. Without any, all are delivered. */
export function dropBetweenMachines({ network }: BareLab, ...matches: readonly string[]): void {
  const rules = matches.map((match) => `${match} drop;`).join(' ');
  const input = `table ip faults {}
delete table ip faults
table ip faults { chain links { type filter hook forward priority filter; ${rules} }; }
`;
  const nft = findSystemExecutable('nft') ?? 'nft';
  execFileSync('nsenter', ['-n', '-t', String(network.pid), nft, input]);
}
