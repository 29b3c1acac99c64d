/** Runs commands in a CRI runtime's containers, attaches to them, and forwards ports. */
import type { BusStream } from '../../bus/stream.js';
import { streamChannel } from '../../schemas/messages/node-link.js';
import { type ContainerState, RuntimeError } from '../containers/container-runtime.js';
import { criLabels } from './container-state.js';
import type { CriClient } from './cri-client.js';
import { cri } from './methods.js';
import { parseInfo } from './runtime-facts.js';
import { SpdySession } from './spdy-session.js';

interface Streams {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

/** The Status that ends a command. */
interface Outcome {
  readonly status: string;
  readonly message: string;
  readonly details: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
}

const ERROR_CHARACTERS_MAX = 16_384;

/** A stream of the session, and the channels of the BusStream that it reads and writes. */
interface Route {
  readonly headers: Readonly<Record<string, string>>;
  readonly input?: number;
  readonly output?: number;
}

/** Copies data until the server has ended its output or the client is gone. Returns the text of the error stream. */
async function relay(
  session: SpdySession,
  errorHeaders: Route['headers'],
  routes: readonly Route[],
  stream: BusStream,
): Promise<string> {
  const errors = session.openStream(errorHeaders).id;
  const opened = routes.map((route) => ({ ...route, ...session.openStream(route.headers) }));
  const unfinished = new Set([errors, ...opened.flatMap(({ id, output }) => (output === undefined ? [] : id))]);
  const copyInput = async () => {
    await Promise.all(opened.map(({ accepted }) => accepted));
    for await (const { channel, data } of stream.frames) {
      const route = opened.find(({ input }) => input === channel);
      if (route) await session.write(route.id, data);
    }
  };
  copyInput().catch(() => {});
  void stream.closed.then(() => session.close());
  let text = '';
  for await (const { stream: id, data, isLast } of session.received()) {
    const output = opened.find((route) => route.id === id)?.output;
    if (id === errors) text = (text + data.toString()).slice(0, ERROR_CHARACTERS_MAX);
    else if (output !== undefined && data.length > 0) await stream.write(output, data).catch(() => session.close());
    if (isLast && unfinished.delete(id) && unfinished.size === 0) break;
  }
  session.close();
  return text;
}

/** CRI rejects stderr with a terminal, and a request without any stream. */
function normalize({ stdin, stdout, stderr, tty }: Streams): Streams {
  return { stdin, stdout: stdout || tty || !stderr, stderr: stderr && !tty, tty };
}

async function runRemoteCommand(url: string, sent: Streams, wanted: Streams, stream: BusStream): Promise<number> {
  const routes: Route[] = [
    ...(sent.stdin ? [{ headers: { streamtype: 'stdin' }, input: streamChannel.stdin }] : []),
    ...(sent.stdout
      ? [{ headers: { streamtype: 'stdout' }, ...((wanted.stdout || sent.tty) && { output: streamChannel.stdout }) }]
      : []),
    ...(sent.stderr ? [{ headers: { streamtype: 'stderr' }, output: streamChannel.stderr }] : []),
    ...(sent.tty ? [{ headers: { streamtype: 'resize' }, input: streamChannel.resize }] : []),
  ];
  const session = await SpdySession.open(url, 'v4.channel.k8s.io');
  const { status, message, details } = parseInfo<Outcome>(
    await relay(session, { streamtype: 'error' }, routes, stream),
  );
  if (status === 'Success') return 0;
  const exitCode = details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  if (exitCode !== undefined) return Number(exitCode);
  if (message === undefined)
    throw new RuntimeError('unavailable', 'the connection closed before the command had exited');
  throw new RuntimeError('start-failed', message.replace(/^Internal error occurred: /, ''));
}

/** Resolves with the exit code. Throws RuntimeError. */
export async function exec(
  client: CriClient,
  id: string,
  options: Streams & { readonly command: readonly string[] },
  stream: BusStream,
): Promise<number> {
  const streams = normalize(options);
  const { url = '' } = await client.call(cri.exec, { id, command: options.command, ...streams });
  return runRemoteCommand(url, streams, options, stream);
}

/** Resolves when the container exits. Throws RuntimeError, also if the container had already exited. */
export async function attach(
  client: CriClient,
  { id, name, state, labels }: ContainerState,
  options: Streams,
  stream: BusStream,
): Promise<void> {
  if (state !== 'running') throw new RuntimeError('not-found', `container ${name} has exited`);
  const has = (word: string) => labels[criLabels.streams]?.includes(word) === true;
  const streams = normalize({ ...options, stdin: options.stdin && has('stdin'), tty: has('tty') });
  const { url = '' } = await client.call(cri.attach, { id, ...streams });
  await runRemoteCommand(url, streams, options, stream);
}

/** Has the runtime connect to `localhost` in the sandbox. Throws RuntimeError `start-failed` if nothing listens. */
export async function forwardInside(client: CriClient, id: string, port: number, stream: BusStream): Promise<void> {
  const { url = '' } = await client.call(cri.portForward, { id, ports: [port] });
  const headers = (streamtype: string) => ({ streamtype, port: String(port), requestid: '0' });
  const route = { headers: headers('data'), input: streamChannel.data, output: streamChannel.data };
  const error = await relay(await SpdySession.open(url, 'portforward.k8s.io'), headers('error'), [route], stream);
  const start = error.indexOf('failed to connect to localhost');
  if (start >= 0) throw new RuntimeError('start-failed', error.slice(start));
  stream.end(streamChannel.data);
}
