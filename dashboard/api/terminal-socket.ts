/** An exec or attach session, on its own WebSocket. It does not reconnect, because its process is gone by then. */
import {
  CLOSE_UNAUTHORIZED,
  dashboardPaths,
  type FailureStatus,
  type ListenerMessage,
  type PageMessage,
} from '../../schemas/dashboard/protocol.js';
import { ApiError } from './api-error.js';
import { socketUrl } from './connection.js';
import { recoverSession, session, sessionToken } from './session.js';

export interface TerminalOptions {
  /** Such as `/api/v1/namespaces/shop/pods/web/exec?container=web&command=sh&stdin=true&stdout=true&tty=true`. */
  readonly path: string;
  readonly onOpen?: () => void;
  /** Output. If it returns a promise, further output is held back while too much is unprocessed. */
  readonly onData: (bytes: Uint8Array) => void | Promise<void>;
  /**
   * Called once, unless `close` was called. `exitCode` is set if the process ran and exited, otherwise `error`.
   * Unless the request `wasSent`, no process has started.
   */
  readonly onClose: (outcome: { readonly exitCode?: number; readonly error?: ApiError }, wasSent: boolean) => void;
}

export interface TerminalSocket {
  write(input: string | Uint8Array): void;
  resize(columns: number, rows: number): void;
  close(): void;
}

type Outcome = Parameters<TerminalOptions['onClose']>[0];

const channels = { stdin: 0, status: 3, resize: 4 };
/** Large pastes are split, because the listener limits the size of a message. */
const INPUT_BYTES_MAX = 16 * 1024;

function outcomeOf(bytes: Uint8Array): Outcome {
  const status = JSON.parse(new TextDecoder().decode(bytes)) as Partial<FailureStatus> & { readonly status?: string };
  if (status.status === 'Success') return { exitCode: 0 };
  const exit = status.details?.causes?.find(({ reason }) => reason === 'ExitCode');
  return exit ? { exitCode: Number(exit.message) } : { error: new ApiError({ code: 500, ...status }) };
}

/** Input and sizes may be sent at once; they are queued until the socket is open. */
export function openTerminal({ path, onOpen, onData, onClose }: TerminalOptions): TerminalSocket {
  const socket = new WebSocket(socketUrl(dashboardPaths.terminal));
  const queued: Uint8Array<ArrayBuffer>[] = [];
  let isOpen = false;
  let wasSent = false;
  let outcome: Outcome = { error: new ApiError({ code: 0, message: 'The connection was lost.' }) };

  const sendMessage = (message: PageMessage): void => {
    if (socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
  };
  const sendFrame = (channel: number, input: string | Uint8Array): void => {
    const bytes = typeof input === 'string' ? new TextEncoder().encode(input) : input;
    for (let start = 0; start < bytes.length && socket.readyState <= WebSocket.OPEN; start += INPUT_BYTES_MAX) {
      const frame = Uint8Array.from([channel, ...bytes.subarray(start, start + INPUT_BYTES_MAX)]);
      if (isOpen) socket.send(frame);
      else queued.push(frame);
    }
  };
  const receiveFrame = async (frame: Uint8Array): Promise<void> => {
    if (frame.length > 1 && frame[0] === channels.status) outcome = outcomeOf(frame.subarray(1));
    else if (frame.length > 1) await onData(frame.subarray(1));
    sendMessage({ type: 'ack', id: 0, bytes: frame.length });
  };

  const sendToken = (): void => sendMessage({ type: 'login', token: sessionToken(), path });
  // A refreshed session keeps the terminal open.
  socket.addEventListener('close', session.subscribe(sendToken));
  socket.binaryType = 'arraybuffer';
  socket.onopen = () => {
    wasSent = true;
    sendToken();
  };
  socket.onmessage = ({ data }: MessageEvent<string | ArrayBuffer>) => {
    if (typeof data !== 'string') return void receiveFrame(new Uint8Array(data));
    const message = JSON.parse(data) as ListenerMessage;
    if (message.type === 'error') outcome = { error: new ApiError(message.status, message.auditId) };
    if (message.type !== 'opened') return;
    isOpen = true;
    for (const frame of queued.splice(0)) socket.send(frame);
    onOpen?.();
  };
  socket.onclose = ({ code }) => {
    if (code === CLOSE_UNAUTHORIZED) void recoverSession(sessionToken());
    onClose(outcome, wasSent);
  };
  return {
    write: (input) => sendFrame(channels.stdin, input),
    resize: (columns, rows) => sendFrame(channels.resize, JSON.stringify({ Width: columns, Height: rows })),
    close: () => {
      socket.onclose = socket.onmessage = null;
      socket.close();
    },
  };
}
