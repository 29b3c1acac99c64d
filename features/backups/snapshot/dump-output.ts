/** Runs a dump command in its container, and streams the output. */
import { PassThrough } from 'node:stream';
import type { BusStream, StreamFrame } from '../../../bus/stream.js';
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import { streamChannel } from '../../../schemas/messages/node-link.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import type { DumpCommand } from './dump-command.js';

/**
 * Runtimes discard unread output soon after a process exits, and still report success. So the shell ends the output
 * with a random marker, and exits only when the agent has received it.
 */
const WRAPPER = 'marker=$1; shift; "$@" < /dev/null && printf %s "$marker" && read -r _';
/** A command that hangs must not hold up its namespace's next backup. */
const TIMEOUT_HOURS = 6;
const ERROR_CHARACTERS_MAX = 200;

/**
 * The output that `store` gets throws instead of ending, unless it is complete, not empty, no larger than `diskBytes`,
 * and the command succeeded.
 */
export async function withDumpOutput<T>(
  { runtime, clock, random }: Pick<AgentView, 'runtime' | 'clock' | 'random'>,
  { pod, containerId, command }: DumpCommand,
  diskBytes: number,
  store: (output: AsyncIterable<Uint8Array>) => Promise<T>,
): Promise<T> {
  const stream = new DumpStream(random.uuid(), (bytes) => {
    if (bytes > diskBytes)
      fail(`wrote more than the ${formatBytes(diskBytes)} of its node's disk: compress or reduce its output`);
  });
  const fail = (cause: string): void => stream.close(new Error(`the backup command of pod ${pod} ${cause}`));
  const timer = clock.after(TIMEOUT_HOURS * 3_600_000, () => fail(`did not finish within ${TIMEOUT_HOURS} hours`));
  const wrapped = ['sh', '-c', WRAPPER, 'sh', stream.marker, ...command];
  const exited = runtime.exec(
    containerId,
    { command: wrapped, stdin: true, stdout: true, stderr: true, tty: false },
    stream,
  );
  exited.then(
    (code) => {
      const detail =
        stream.errors.replace(/\p{Cc}+/gu, ' ').trim() || ([126, 127].includes(code) && 'the image needs sh');
      if (code !== 0) fail(`exited with code ${code}${detail ? `: ${detail}` : ''}`);
      else if (!stream.isComplete) fail('lost its connection before the end of the output');
      else if (stream.bytes === 0) fail('wrote nothing to its standard output');
      else stream.output.end();
    },
    ({ message }: Error) => fail(`failed: ${message}`),
  );
  try {
    return await store(stream.output);
  } finally {
    timer.cancel();
    fail('was cancelled');
  }
}

class DumpStream implements BusStream {
  readonly output = new PassThrough().on('error', () => {}); // The reader gets the error, even if it starts later.
  readonly frames = new PassThrough({ objectMode: true });
  readonly #closed = Promise.withResolvers<Error | undefined>();
  readonly closed = this.#closed.promise;
  bytes = 0;
  /** The end of the standard error. */
  errors = '';
  isComplete = false;
  /** May be the beginning of the marker. */
  #tail = Buffer.alloc(0);
  #release = (): void => {};

  constructor(
    readonly marker: string,
    /** Gets the size so far, before the output grows to it. */
    private readonly onGrowth: (bytes: number) => void,
  ) {}

  async write(channel: number, data: Uint8Array): Promise<void> {
    if (channel === streamChannel.stderr)
      this.errors = (this.errors + Buffer.from(data).toString()).slice(-ERROR_CHARACTERS_MAX);
    if (channel !== streamChannel.stdout || this.isComplete) return;
    const all = Buffer.concat([this.#tail, data]);
    const at = all.indexOf(this.marker);
    const end = at >= 0 ? at : Math.max(0, all.length - this.marker.length);
    this.#tail = all.subarray(end);
    this.bytes += end;
    this.onGrowth(this.bytes);
    if (this.output.destroyed) return;
    this.isComplete = at >= 0;
    await new Promise<void>((resolve) => this.output.write(all.subarray(0, end), (this.#release = () => resolve())));
    if (at >= 0) this.frames.push({ channel: streamChannel.stdin, data: Buffer.from('\n') } satisfies StreamFrame);
  }

  end(): void {}

  close(error?: Error): void {
    this.#closed.resolve(error);
    this.output.destroy(error);
    this.frames.destroy();
    this.#release();
  }
}
