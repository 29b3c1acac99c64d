/** `exec`: runs a command in a container over the `v5.channel.k8s.io` WebSocket protocol, and returns its exit code. */
import type { WebSocket } from 'ws';
import { type ClusterClient, commandError, type Status } from '../../../client/cluster-client.js';
import { openWebSocket } from '../../../client/transport/open-web-socket.js';
import { readStatusError } from '../../../client/transport/read-response.js';
import { chooseContainer, choosePod } from './pod-choice.js';
import type { Session } from '../../../client/session.js';
import { stderr } from '../../../server/process/terminal.js';

export interface ExecOptions {
  readonly container?: string;
  readonly stdin?: boolean;
  readonly tty?: boolean;
}

const PROTOCOLS = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, resize: 4, close: 255 } as const;

export async function exec(
  session: Session,
  arg: string,
  command: readonly string[],
  options: ExecOptions,
): Promise<number> {
  const pod = await choosePod(session, arg);
  const tty = options.tty === true && process.stdin.isTTY === true;
  if (options.tty && !tty) stderr.line('Unable to use a TTY - input is not a terminal or the right kind of file');
  const where = session.at(session.types.named('pods'), pod.metadata.name);
  const container = chooseContainer(pod, options.container);
  return execInPod(session.client, where, command, { container, stdin: options.stdin, tty });
}

/** `podPath` is the pod's API path. `container` may be omitted if the pod has only one. */
export async function execInPod(
  client: ClusterClient,
  podPath: string,
  command: readonly string[],
  { container, stdin = false, tty = false }: ExecOptions,
): Promise<number> {
  const query = new URLSearchParams({
    ...(container === undefined ? {} : { container }),
    stdout: 'true',
    stderr: String(!tty),
    stdin: String(stdin),
    tty: String(tty),
  });
  for (const word of command) query.append('command', word);
  const where = `${podPath}/exec?${query.toString()}`;
  let status: Status | undefined;
  const socket = await openWebSocket(client.requests, where, PROTOCOLS);
  socket.on('message', (message: Buffer) => {
    const bytes = message.subarray(1);
    if (message[0] === channels.stdout) process.stdout.write(bytes);
    else if (message[0] === channels.stderr) process.stderr.write(bytes);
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
  const restore = [stdin ? sendInput(socket, tty) : undefined, tty ? sendSizes(socket) : undefined];
  await closed;
  for (const undo of restore) undo?.();
  return exitCodeOf(status);
}

function sendInput(socket: WebSocket, tty: boolean): () => void {
  const { stdin } = process;
  if (tty) stdin.setRawMode(true);
  stdin.on('data', (bytes: Buffer) => socket.send(Buffer.concat([Buffer.of(channels.stdin), bytes])));
  stdin.on('end', () => socket.send(Buffer.of(channels.close, channels.stdin)));
  return () => {
    if (tty) stdin.setRawMode(false);
    stdin.pause();
    stdin.unref?.();
  };
}

function sendSizes(socket: WebSocket): () => void {
  const send = () => {
    const { columns, rows } = process.stdout;
    if (!columns || !rows) return;
    const size = JSON.stringify({ Width: columns, Height: rows });
    socket.send(Buffer.concat([Buffer.of(channels.resize), Buffer.from(size)]));
  };
  send();
  process.stdout.on('resize', send);
  return () => process.stdout.off('resize', send);
}

function exitCodeOf(status: Status | undefined): number {
  if (status?.status === 'Success') return 0;
  const code = status?.details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  if (code === undefined) stderr.message(`error: ${status?.message ?? 'the connection was lost'}`);
  else stderr.line(`command terminated with exit code ${code}`);
  return Number(code ?? 1);
}
