/**
 * Runs NATS or Redis in a container, for a distributed cluster on a machine that lacks them. The container has no network:
 * each connection to its port on this machine's loopback address is carried by a `docker exec`.
 */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { PassThrough, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Engine } from '../../../node-agent/containers/docker/engine.js';
import { FrameParser } from '../../../node-agent/containers/docker/frames.js';
import { removeForcibly } from '../../../node-agent/containers/docker/remove.js';
import { type TarEntry, tarArchive } from '../../../node-agent/containers/tar-archive.js';
import type { EnginePart, PartEvents, PartFiles } from '../../distributed/part-events.js';
import { SERVERS_IMAGE } from './node-image.js';
import { RelayQueue } from './relay-queue.js';

export interface ServerCommand {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly files: PartFiles;
  /** On the loopback address, both here and in the container. */
  readonly port: number;
}

const LOOPBACK = '127.0.0.1';
/** Each host has a few, and each node one. */
const CONNECTIONS_MAX = 256;
const LABEL = 'io.troupe.server-of';
/** Redis's is a volume. */
const WORKING_DIRECTORY = '/srv';
/** The engine closes the container's input when the supervisor exits, for whatever reason. */
const UNTIL_INPUT_ENDS = 'exec 3<&0; { cat <&3 >/dev/null; kill 1; } & exec "$@"';

const containerNameOf = (clusterId: string, server: string): string => `troupe-${server}-${clusterId}`;

const redisVolumeOf = (clusterId: string): string => containerNameOf(clusterId, 'redis');

export function startServerContainer(
  engine: Engine,
  clusterId: string,
  server: ServerCommand,
  events: PartEvents,
): EnginePart {
  const container = engine.docker.getContainer(containerNameOf(clusterId, server.name));
  const starting = start(engine, clusterId, server);
  const signal = async (name: NodeJS.Signals): Promise<void> => {
    await starting;
    await engine.call(() => container.kill({ signal: name }));
  };
  return {
    exited: starting
      .then((output) => serve(engine, container.id, server.port, output, events))
      .catch((error: Error) => error.message),
    kill: (name) => void signal(name).catch(() => {}), // It has exited already, or the engine has.
    async reload({ files }) {
      await starting;
      await copyFiles(engine, container.id, files);
      await signal('SIGHUP');
    },
  };
}

/** Idempotent. */
export async function removeServerContainers(engine: Engine, clusterId: string, withData: boolean): Promise<void> {
  for (const server of ['nats', 'redis']) await removeForcibly(engine, containerNameOf(clusterId, server));
  if (withData) await engine.find((docker) => docker.getVolume(redisVolumeOf(clusterId)).remove());
}

/** Returns the connection to the server's input and output. */
async function start(engine: Engine, clusterId: string, server: ServerCommand): Promise<Socket> {
  const name = containerNameOf(clusterId, server.name);
  const data = { Type: 'volume' as const, Source: redisVolumeOf(clusterId), Target: WORKING_DIRECTORY };
  await removeForcibly(engine, name);
  const container = await engine.call((docker) =>
    docker.createContainer({
      name,
      Image: SERVERS_IMAGE,
      Labels: { [LABEL]: clusterId },
      Entrypoint: ['sh', '-c', UNTIL_INPUT_ENDS, 'sh', server.command, ...server.args],
      WorkingDir: WORKING_DIRECTORY,
      OpenStdin: true,
      StdinOnce: true,
      HostConfig: {
        NetworkMode: 'none',
        Mounts: server.name === 'redis' ? [data] : [],
        CapDrop: ['ALL'],
        LogConfig: { Type: 'none', Config: {} },
      },
    }),
  );
  await copyFiles(engine, name, server.files);
  const streams = { stream: true, hijack: true, stdin: true, stdout: true, stderr: true };
  const socket = (await engine.call(() => container.attach(streams))) as Socket;
  socket.on('error', () => {});
  await engine
    .call(() => container.start(), 'start-failed')
    .catch((error: unknown) => {
      socket.destroy();
      throw error;
    });
  return socket;
}

async function copyFiles(engine: Engine, container: string, files: PartFiles): Promise<void> {
  const entries = Object.entries(files).map(
    ([name, text]): TarEntry => ({ kind: 'file', name, content: Buffer.from(text), mode: 0o600 }),
  );
  const archive = Readable.from([tarArchive(entries)]);
  await engine.call((docker) => docker.getContainer(container).putArchive(archive, { path: WORKING_DIRECTORY }));
}

/** Resolves with the cause when the server has exited. */
async function serve(
  engine: Engine,
  container: string,
  port: number,
  attached: Socket,
  events: PartEvents,
): Promise<string> {
  const relays = new RelayQueue({ open: () => connectInContainer(engine, container, port), decode: skipGreeting });
  const listener = createServer({ noDelay: true }, (client) => relays.add(client));
  listener.maxConnections = CONNECTIONS_MAX;
  try {
    await once(listener.listen(port, LOOPBACK), 'listening');
    const output = new PassThrough();
    createInterface(output).on('line', events.onLine);
    await pipeline(attached, unframe, output);
    return 'its container has stopped';
  } finally {
    listener.close();
    attached.destroy();
  }
}

/** Resolves when the command has started. The engine replies before that, so the command prints a byte first. */
async function connectInContainer(engine: Engine, container: string, port: number): Promise<Socket> {
  const options = {
    Cmd: ['sh', '-c', `echo; exec busybox nc ${LOOPBACK} ${port}`],
    AttachStdin: true,
    AttachStdout: true,
  };
  const exec = await engine.call((docker) => docker.getContainer(container).exec(options));
  const socket = (await engine.call(() => exec.start({ hijack: true, stdin: true }))) as Socket;
  socket.on('error', () => {}); // It closes too.
  await new Promise((resolve) => socket.once('readable', resolve).once('close', resolve));
  return socket;
}

async function* skipGreeting(chunks: AsyncIterable<Buffer>): AsyncGenerator<Uint8Array> {
  let isFirst = true;
  for await (const data of unframe(chunks)) {
    yield isFirst ? data.subarray(1) : data;
    isFirst = false;
  }
}

async function* unframe(chunks: AsyncIterable<Buffer>): AsyncGenerator<Uint8Array> {
  const frames = new FrameParser();
  for await (const chunk of chunks) for (const { data } of frames.push(chunk)) yield data;
}
