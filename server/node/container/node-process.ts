/** Runs `troupe node-container` in the node's container. */
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { Duplex, PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import { FrameParser } from '../../../node-agent/containers/docker/frames.js';
import type { Progress } from '../../process/progress.js';
import { DONE } from './messages.js';
import type { NodeContainers } from './node-containers.js';
import { nodeCommand } from './node-files.js';

export interface NodeProcess {
  /** Its standard input and output. Closing this closes the process's input. */
  readonly connection: Duplex;
  /** Resolves after its last output, with the error that it has reported, if any. */
  readonly ended: Promise<string | undefined>;
}

/** How the command line reports a failure. */
const ERROR_PREFIX = 'troupe: ';

/** Other lines of its error output are printed. */
export async function startNodeProcess(
  { engine, name, clusterId }: NodeContainers,
  command: string,
  progress: Pick<Progress, 'print'>,
): Promise<NodeProcess> {
  const Env = [`TROUPE_LOG_LEVEL=${process.env['TROUPE_LOG_LEVEL'] ?? 'info'}`];
  const attach = { AttachStdin: true, AttachStdout: true, AttachStderr: true };
  const exec = await engine.call((docker) =>
    docker.getContainer(name).exec({ Cmd: nodeCommand([command, clusterId]), Env, ...attach }),
  );
  const socket = (await engine.call(() => exec.start({ hijack: true, stdin: true }))) as Socket;
  const connection = new Duplex({
    read() {},
    write: (chunk: Buffer, _encoding, done) => void socket.write(chunk, done),
    destroy(error, done) {
      socket.end();
      done(error);
    },
  });
  const [frames, stderr] = [new FrameParser(), new PassThrough()];
  socket.on('data', (chunk: Buffer) => {
    for (const { source, data } of frames.push(chunk))
      if (source === 'stdout') connection.push(data);
      else stderr.write(data);
  });
  void finished(socket, { writable: false })
    .catch(() => {})
    .then(() => {
      connection.push(null);
      stderr.end();
      socket.destroy();
    });
  return { connection, ended: printLines(stderr, progress) };
}

async function printLines(input: PassThrough, progress: Pick<Progress, 'print'>): Promise<string | undefined> {
  let error: string | undefined;
  for await (const line of createInterface({ input }))
    if (line.startsWith(ERROR_PREFIX)) error = line.slice(ERROR_PREFIX.length);
    else progress.print(line);
  return error;
}

/** Runs a command to its end, and returns its output. Throws its error. */
export async function runNodeProcess(...args: Parameters<typeof startNodeProcess>): Promise<string> {
  const { connection, ended } = await startNodeProcess(...args);
  const [error, chunks] = await Promise.all([ended, connection.toArray()]);
  const output = Buffer.concat(chunks).toString();
  if (error !== undefined || !output.endsWith(DONE))
    throw new Error(error ?? "the process in the node's container exited unexpectedly");
  return output.slice(0, -DONE.length);
}
