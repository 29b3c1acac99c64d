/**
 * Ignores EPIPE, which occurs when a reader such as `head` exits early. The command carries on, because a server must
 * keep running and a change must not stop halfway.
 */
function ignoreBrokenPipe(stream: NodeJS.WritableStream): void {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
  });
}

/** The commands whose output is only a log. */
const SERVER_COMMANDS = ['up', 'run', 'host', 'gateway', 'node', 'keeper'];

/** A server drops the lines that it cannot write, as on a full disk. Other commands fail, since their output is lost. */
export function handleOutputErrors(command: string): void {
  const isServer = SERVER_COMMANDS.includes(command);
  process.stderr.on('error', () => {});
  if (isServer) process.stdout.on('error', () => {});
  else ignoreBrokenPipe(process.stdout);
}
