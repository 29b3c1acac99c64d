/**
 * Ignores EPIPE, which occurs when a reader such as `head` exits early. The command carries on, because a server must
 * keep running and a change must not stop halfway.
 */
export function ignoreBrokenPipe(stream: NodeJS.WritableStream): void {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
  });
}
