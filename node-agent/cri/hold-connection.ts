/**
 * Keeps a connection to the runtime open for a while after the agent has died. containerd cancels the calls of a closed
 * connection, and a start or stop that is canceled halfway fails the container or leaks its shim.
 */
import type { Socket } from 'node:net';
import { startProgram } from '../../runtime/programs/start-program.js';

/** A line of input releases the socket, which is descriptor 3. The end of the input means that the agent has died. */
const SCRIPT = 'read -r _ || exec sleep 60';

/** A shell holds a copy of the socket until this process closes its own. A failure to start it is harmless. */
export function holdConnection(socket: Socket): void {
  // Given the socket itself, Node.js would stop reading from it.
  const fd = (socket as { _handle?: { readonly fd?: number } })._handle?.fd ?? -1;
  if (fd < 0) return;
  const holder = startProgram('/bin/sh', ['-c', SCRIPT], {
    stdio: ['pipe', 'ignore', 'ignore', fd],
    detached: true,
    cwd: '/',
  });
  holder.on('error', () => {}).unref();
  holder.stdin?.on('error', () => {});
  socket.once('close', () => holder.stdin?.end('\n'));
}
