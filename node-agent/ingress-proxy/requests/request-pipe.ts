/**
 * Carries HAProxy's access log to the agent through a named pipe that all workers inherit. While no agent reads, lines
 * are buffered until the pipe is full and then dropped, so nothing grows while Troupe is stopped.
 */
import { constants, existsSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import path from 'node:path';
import { runExecutable } from '../../network/executables.js';

export const PIPE_FILE = 'requests.pipe';
/** HAProxy's file descriptor for the pipe, the first after the standard streams. */
export const PIPE_NUMBER = 3;

const LINE_MAX = 8_192;

/** Opens the pipe for reading too. Otherwise HAProxy's writes would fail while no agent is running. */
export async function openForWriter(directory: string): Promise<number> {
  const file = path.join(directory, PIPE_FILE);
  if (!existsSync(file)) await runExecutable('mkfifo', ['-m', '600', file]);
  return openSync(file, constants.O_RDWR | constants.O_NONBLOCK);
}

export class RequestPipe {
  #socket: Socket | undefined;
  #rest = '';

  /** `onLines` receives complete lines, including their line breaks. */
  constructor(
    private readonly directory: string,
    private readonly onLines: (text: string) => void,
  ) {}

  /** Starts reading. Idempotent. Reading stops by itself when no HAProxy has the pipe open. */
  read(): void {
    const file = path.join(this.directory, PIPE_FILE);
    if (this.#socket || !existsSync(file)) return;
    const fd = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    const socket = new Socket({ fd, readable: true, writable: false });
    this.#socket = socket;
    socket.setEncoding('latin1');
    socket.on('data', (part: string) => this.#take(part));
    socket.on('error', () => socket.destroy());
    socket.on('close', () => (this.#socket = undefined));
    socket.unref();
  }

  stop(): void {
    this.#socket?.destroy();
  }

  #take(part: string): void {
    const text = this.#rest + part;
    const end = text.lastIndexOf('\n') + 1;
    this.#rest = text.slice(end, end + LINE_MAX);
    if (end > 0) this.onLines(text.slice(0, end));
  }
}
