/**
 * Makes new connections to the API's virtual IP wait while this machine's gateway shuts down. A listener that closes
 * resets the connections that are being established. A client whose SYN is dropped sends it again, and reaches the next
 * gateway.
 */
import { runExecutable } from '../../node-agent/network/executables.js';
import { ForegroundClock, sleep } from '../../runtime/process/clock.js';

const table = 'troupe-hold';
/** Idempotent: it creates the table before deleting it. */
const deleteTable = `table ip ${table}\ndelete table ip ${table}\n`;
/** The kernel ends the hold after this time, in case the supervisor dies. It exceeds the stop deadline of a process. */
const HOLD_MAX_SECONDS = 40;
/** The time for TCP handshakes that have begun to complete. */
const HANDSHAKE_MS = 100;

export async function holdConnections(address: string, port: number): Promise<void> {
  const lines = [
    `table ip ${table} {`,
    `set held { type ipv4_addr; flags timeout; elements = { ${address} timeout ${HOLD_MAX_SECONDS}s }; }`,
    'chain hold {',
    'type filter hook input priority 0;',
    `ip daddr @held tcp dport ${port} tcp flags & (syn | ack) == syn drop`,
    '}',
    '}',
  ];
  await runExecutable('nft', ['-f', '-'], `${deleteTable}${lines.join('\n')}\n`);
  await sleep(new ForegroundClock(), HANDSHAKE_MS);
}

/** Idempotent. */
export async function releaseConnections(): Promise<void> {
  await runExecutable('nft', ['-f', '-'], deleteTable);
}
