import { stderr } from '../server/process/terminal.js';

/** The commands whose output is only a log, or a link whose closing they handle themselves. */
const SERVER_COMMANDS = ['up', 'run', 'host', 'gateway', 'node', 'node-container', 'failover-manager'];

/**
 * A server drops the lines that it cannot write, as on a full disk. Other commands fail, since their output is lost,
 * except on EPIPE, when a reader such as `head` exits early: a change must not stop halfway.
 */
export function handleOutputErrors(command: string): void {
  process.stderr.on('error', () => {});
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE' || SERVER_COMMANDS.includes(command)) return;
    stderr.line(`troupe: failed to write the output (${error.message}): free some space, or redirect it elsewhere`);
    process.exit(1);
  });
}
