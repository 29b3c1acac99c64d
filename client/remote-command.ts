/** Runs a command in a container, or attaches to it, over the `v5.channel.k8s.io` WebSocket protocol. */
import type { Readable, Writable } from 'node:stream';
import type { WebSocket } from 'ws';
import { type ClusterClient, commandError, type Status } from './cluster-client.js';
import { openWebSocket } from './transport/open-web-socket.js';
import { readStatusError } from './transport/read-response.js';

export interface RemoteCommand {
  /** Undefined to attach. */
  readonly command?: readonly string[];
  /** May be omitted if the pod has only one. */
  readonly container?: string;
  readonly tty?: boolean;
  readonly stdin?: Readable;
  /** These are not ended. */
  readonly stdout?: Writable;
  readonly stderr?: Writable;
  /** Disconnects. */
  readonly signal?: AbortSignal;
  readonly onOpen?: (resize: (columns: number, rows: number) => void) => void;
}

const PROTOCOLS = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, resize: 4, close: 255 } as const;

/** `podPath` is the pod's API path. Returns the exit code, or why there is none. Throws if the server refuses. */
export async function runRemoteCommand(
  client: ClusterClient,
  podPath: string,
  remote: RemoteCommand,
): Promise<number | string> {
  const { command, container, tty = false, stdin, stdout, stderr, signal } = remote;
  const query = new URLSearchParams({
    ...(container === undefined ? {} : { container }),
    stdout: 'true',
    stderr: String(!tty),
    stdin: String(stdin !== undefined),
    tty: String(tty),
  });
  for (const word of command ?? []) query.append('command', word);
  let status: Status | undefined;
  const socket = await openWebSocket(
    client.requests,
    `${podPath}/${command ? 'exec' : 'attach'}?${query.toString()}`,
    PROTOCOLS,
  );
  socket.on('message', (message: Buffer) => {
    const bytes = message.subarray(1);
    if (message[0] === channels.stdout) writeOutput(socket, stdout, bytes);
    else if (message[0] === channels.stderr) writeOutput(socket, stderr, bytes);
    else if (message[0] === channels.status && bytes.length > 0) {
      status = JSON.parse(bytes.toString()) as Status;
      socket.close();
    }
  });
  const closed = new Promise((resolve) => socket.once('close', resolve));
  await new Promise((resolve, reject) => {
    socket.once('open', resolve).on('error', reject);
    socket.once('unexpected-response', (_request, response) => {
      readStatusError(response).then(commandError).then(reject, reject);
    });
  });
  if (signal?.aborted) socket.terminate();
  signal?.addEventListener('abort', () => socket.terminate());
  remote.onOpen?.((Width, Height) =>
    socket.send(frameOf(channels.resize, Buffer.from(JSON.stringify({ Width, Height })))),
  );
  if (stdin) sendInput(socket, stdin);
  await closed;
  stdin?.pause();
  if (status?.status === 'Success') return 0;
  const code = status?.details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  return code === undefined ? (status?.message ?? 'the connection was lost') : Number(code);
}

const frameOf = (channel: number, bytes: Buffer): Buffer => Buffer.concat([Buffer.of(channel), bytes]);

function writeOutput(socket: WebSocket, output: Writable | undefined, bytes: Buffer): void {
  if (output && !output.write(bytes, () => socket.resume())) socket.pause();
}

function sendInput(socket: WebSocket, input: Readable): void {
  input.on('data', (bytes: Buffer) => {
    input.pause();
    socket.send(frameOf(channels.stdin, bytes), () => socket.readyState === socket.OPEN && input.resume());
  });
  input.on('end', () => socket.send(Buffer.of(channels.close, channels.stdin)));
  input.resume();
}
