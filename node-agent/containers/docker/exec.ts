/** Executes commands in containers and attaches to a container's main process. */
import type { Socket } from 'node:net';
import type { Container, Exec } from 'dockerode';
import type { BusStream } from '../../../bus/stream.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { RootWork } from '../../root-work/root-tasks.js';
import { RuntimeError } from '../container-runtime.js';
import { requestAttach } from './attach-request.js';
import type { Engine } from './engine.js';
import { FrameParser } from './frames.js';
import { pump } from './pump.js';
import type { ExecSettings } from '../../../schemas/stacks/exec-settings.js';

const OUTPUT_BYTES_MAX = 16_384;
const EXIT_POLL_MS = 10;
const EXIT_POLLS_MAX = 200;
/** Docker closes an exited container's output within milliseconds. */
const LAST_OUTPUT_MS = 500;
/** A client that attaches to a container this young expects to see all of its output. */
const YOUNG_MS = 10_000;

/**
 * Docker holds back the first key of the detach sequence until the next key arrives. The default is Ctrl-P, which
 * shells use for the previous command. Detaching cannot be disabled, so this is a sequence that nobody types.
 */
const NO_DETACHING = 'ctrl-@,ctrl-^,ctrl-@,ctrl-_,ctrl-@,ctrl-^';
/** Docker's output for a command that it could not start. */
const NOT_STARTED = /^OCI runtime exec failed: /;

interface Streams {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

/** Formats a command like Go's %q: `["sh" "-c" "true"]`. */
const quoted = (command: readonly string[]) => `[${command.map((word) => JSON.stringify(word)).join(' ')}]`;

export class DockerExec {
  constructor(
    private readonly engine: Engine,
    private readonly clock: Clock,
    private readonly asRoot: RootWork,
  ) {}

  /** Resolves with the exit code. If the client disconnects, the process is killed. Throws RuntimeError. */
  async run(
    id: string,
    options: Streams & { readonly command: readonly string[]; readonly settings?: ExecSettings },
    stream: BusStream,
  ): Promise<number> {
    const exec = await this.create(id, options.command, options, options.settings);
    const socket = await this.start(exec, options);
    const onResize = (size: { w: number; h: number }) => exec.resize(size);
    const end = await pump(socket, stream, { tty: options.tty, stdin: options.stdin, onResize });
    if (end === 'client-gone') await this.kill(id, exec);
    return this.exitCode(exec);
  }

  /**
   * Returns the first 16 KiB of stdout and stderr combined. Throws `timeout` after killing the process, or
   * `start-failed`.
   */
  async runSync(id: string, command: readonly string[], timeoutMs: number) {
    const streams = { stdin: false, stdout: true, stderr: true, tty: false };
    const exec = await this.create(id, command, streams);
    const socket = await this.start(exec, streams);
    let timedOut = false;
    const timer = this.clock.after(timeoutMs, () => {
      timedOut = true;
      void this.kill(id, exec).finally(() => socket.destroy());
    });
    const output = await collect(socket).finally(() => timer.cancel());
    if (timedOut) throw new RuntimeError('timeout', `command ${quoted(command)} timed out`);
    if (NOT_STARTED.test(output)) throw new RuntimeError('start-failed', output.trim());
    return { exitCode: await this.exitCode(exec), output };
  }

  /** Resolves when the container exits. Throws RuntimeError, also if the container had already exited. */
  async attach(id: string, options: Streams & { readonly onAttached?: () => void }, stream: BusStream): Promise<void> {
    const container = this.engine.docker.getContainer(id);
    const found = await this.engine.call(() => container.inspect());
    const tty = found.Config.Tty;
    const stdin = options.stdin && found.Config.OpenStdin;
    const outputs = { stdout: options.stdout, stderr: options.stderr && !tty };
    const query = { stdin, ...outputs, detachKeys: NO_DETACHING };
    const socket = await this.engine.call((docker) => requestAttach(docker, id, query));
    if (options.onAttached) {
      options.onAttached();
      return void (await pump(socket, stream, {
        tty,
        stdin,
        onResize: (size) => this.resizeOnceStarted(container, size),
      }));
    }
    let isTooLate = false;
    this.closeIfExited(container, socket).then(
      (closed) => (isTooLate = closed),
      () => undefined,
    );
    let isReceived = false;
    const onOutput = () => void (isReceived = true);
    const end = await pump(socket, stream, { tty, stdin, onResize: (size) => container.resize(size), onOutput });
    const isYoung = this.clock.now() - Date.parse(found.State.StartedAt) < YOUNG_MS;
    if (end === 'output-ended' && !isReceived && isYoung) isTooLate ||= await this.hasLogOutput(container);
    if (isTooLate) throw new RuntimeError('not-found', `container ${found.Name.slice(1)} has exited`);
  }

  private async resizeOnceStarted(container: Container, size: object): Promise<void> {
    for (let poll = 0; poll < EXIT_POLLS_MAX && (await container.inspect()).State.Status === 'created'; poll++)
      await sleep(this.clock, EXIT_POLL_MS);
    await container.resize(size);
  }

  /** Whether the container wrote output before the client attached. kubectl falls back to the log when attach fails. */
  private async hasLogOutput(container: Container): Promise<boolean> {
    const last = { stdout: true, stderr: true, follow: false, tail: 1 } as const;
    return (await this.engine.call(() => container.logs(last))).length > 0;
  }

  /** Docker accepts a connection to an exited container, sends nothing and never closes it. */
  private async closeIfExited(container: Container, socket: Socket): Promise<boolean> {
    const bytesBefore = socket.bytesRead;
    const { State } = await this.engine.call(() => container.inspect());
    if (State.Running) return false;
    await sleep(this.clock, LAST_OUTPUT_MS);
    if (socket.destroyed || socket.readableEnded || socket.bytesRead > bytesBefore) return false;
    socket.destroy();
    return true;
  }

  private create(
    id: string,
    command: readonly string[],
    streams: Streams,
    { user, env, workdir }: ExecSettings = {},
  ): Promise<Exec> {
    return this.engine.call((docker) =>
      docker.getContainer(id).exec({
        Cmd: [...command],
        User: user,
        Env: env && [...env],
        WorkingDir: workdir,
        AttachStdin: streams.stdin,
        AttachStdout: streams.stdout || streams.tty,
        AttachStderr: streams.stderr && !streams.tty,
        Tty: streams.tty,
        DetachKeys: NO_DETACHING,
      }),
    );
  }

  private async start(exec: Exec, { stdin, tty }: Streams): Promise<Socket> {
    return (await this.engine.call(() => exec.start({ hijack: true, stdin, Tty: tty }))) as unknown as Socket;
  }

  /** Polls, because Docker closes the output shortly before it knows the exit code. */
  private async exitCode(exec: Exec): Promise<number> {
    for (let poll = 0; poll < EXIT_POLLS_MAX; poll++) {
      const { Running, ExitCode } = await this.engine.call(() => exec.inspect());
      if (!Running && ExitCode !== null) return ExitCode;
      await sleep(this.clock, EXIT_POLL_MS);
    }
    throw new RuntimeError('timeout', 'timed out waiting for Docker to report the exit code of the command');
  }

  /**
   * Returns undefined if the process has exited. Polls, because Docker returns the connection before the process
   * exists.
   */
  private async pidOf(exec: Exec): Promise<number | undefined> {
    for (let poll = 0; poll < EXIT_POLLS_MAX; poll++) {
      const { Pid, Running, ExitCode } = await this.engine.call(() => exec.inspect());
      if (Running && Pid) return Pid;
      if (ExitCode !== null) return undefined;
      await sleep(this.clock, EXIT_POLL_MS);
    }
    return undefined;
  }

  private async kill(containerId: string, exec: Exec): Promise<void> {
    const pid = await this.pidOf(exec).catch(() => undefined);
    if (pid === undefined) return;
    await this.asRoot({ kind: 'kill', pid, containerId }).catch(() => {});
  }
}

async function collect(socket: Socket): Promise<string> {
  const parser = new FrameParser();
  const parts: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of socket) {
      for (const { data } of parser.push(chunk as Buffer)) {
        if (bytes < OUTPUT_BYTES_MAX) parts.push(data);
        bytes += data.length;
      }
    }
  } catch {
    // A broken connection shows in the exit code, or in its absence.
  }
  return Buffer.concat(parts).subarray(0, OUTPUT_BYTES_MAX).toString();
}
