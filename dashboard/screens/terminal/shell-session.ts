/** Connects a terminal emulator to the first shell that a container has. */
import type { Terminal } from '@xterm/xterm';
import { withQuery } from '../../api/request.js';
import { openTerminal, type TerminalSocket } from '../../api/terminal-socket.js';
import { resourcePath, resources } from '../../data/resource.js';

export interface ShellTarget {
  readonly namespace: string;
  readonly name: string;
  readonly container: string;
}

export type ShellState =
  | { readonly phase: 'connecting' | 'connected' | 'no shell' }
  | { readonly phase: 'exited'; readonly exitCode: number }
  | { readonly phase: 'failed'; readonly message: string };

const SET_TERM = 'export TERM=xterm-256color';
/** Tried in order. The last is the shell of distroless debug images. */
const SHELLS: readonly (readonly string[])[] = [
  ['sh', '-c', `${SET_TERM}; command -v bash >/dev/null 2>&1 && exec bash; exec sh`],
  ['bash', '-c', `${SET_TERM}; exec bash`],
  ['/busybox/sh', '-c', `${SET_TERM}; exec /busybox/sh`],
];
/** Chrome aborts pending connections whenever a container starts on the same machine, and delays repeated ones itself. */
const RETRIES_MAX = 5;
const NOT_EXECUTABLE = new Set([126, 127]);
const NOT_FOUND = /executable file not found|no such file or directory/i;

/** Returns the function that ends the session. */
export function startShell(terminal: Terminal, target: ShellTarget, report: (state: ShellState) => void): () => void {
  const path = resourcePath(resources.pods, target.namespace, target.name, 'exec');
  let socket: TerminalSocket | undefined;
  let hasInput = false;
  const connect = (attempt: number, retries = 0): void => {
    const command = SHELLS[attempt];
    // Through the write queue, so that it also erases the pending output of a failed attempt.
    if (attempt > 0) terminal.write('\u001bc');
    if (!command) return report({ phase: 'no shell' });
    report({ phase: 'connecting' });
    socket = openTerminal({
      path: withQuery(path, { container: target.container, command, stdin: true, stdout: true, tty: true }),
      onOpen: () => report({ phase: 'connected' }),
      onData: (bytes) => new Promise((resolve) => terminal.write(bytes, resolve)),
      onClose({ exitCode, error }, wasSent) {
        socket = undefined;
        if (!wasSent && retries < RETRIES_MAX) return connect(attempt, retries + 1);
        const isMissing = exitCode === undefined ? NOT_FOUND.test(error?.message ?? '') : NOT_EXECUTABLE.has(exitCode);
        if (isMissing && !hasInput) connect(attempt + 1);
        else
          report(
            exitCode === undefined ? { phase: 'failed', message: error?.message ?? '' } : { phase: 'exited', exitCode },
          );
      },
    });
    socket.resize(terminal.cols, terminal.rows);
  };
  const listeners = [
    terminal.onData((text) => {
      hasInput = true;
      socket?.write(text);
    }),
    terminal.onBinary((text) => socket?.write(Uint8Array.from(text, (byte) => byte.charCodeAt(0)))),
    terminal.onResize(({ cols, rows }) => socket?.resize(cols, rows)),
  ];
  connect(0);
  return () => {
    for (const listener of listeners) listener.dispose();
    socket?.close();
  };
}
