/**
 * A test pod: a small process in its own network namespace, connected by the code that connects pods. It needs no image
 * and has no API object. The kernel removes the namespace, the veth pair and the route when the process exits, which it
 * does with the agent.
 */
import { createInterface } from 'node:readline';
import { getSystemErrorMessage } from 'node:util';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { perlArguments } from '../../../runtime/programs/perl-script.js';
import { type Child, type Pipes, startProgram } from '../../../runtime/programs/start-program.js';
import { sources } from '../perl/sources.mjs';
import type { PodLinks, ProbeLink } from '../pod-links.js';

export const PROBE_PORT = 8_080;
/** Covers a retransmitted SYN. */
const WAIT_SECONDS = 3;
/** Only a process that hangs lives this long. */
const LIFETIME_MS = 120_000;

export interface Connection {
  readonly address: string;
  readonly port: number;
  /** If set, it is sent over UDP and must be answered. Otherwise a TCP handshake must complete. */
  readonly datagram?: Buffer | undefined;
}

export class ProbePod {
  readonly #lines: AsyncIterator<string>;
  #errorOutput = '';
  #link: ProbeLink | undefined;

  private constructor(private readonly child: Child<Pipes>) {
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    child.stderr.on('data', (chunk: Buffer) => (this.#errorOutput += chunk.toString()));
    child.on('error', ({ message }) => (this.#errorOutput = message));
    child.stdin.on('error', () => {}); // The process has exited, which the next read reports.
  }

  /** Rejects with one line if the pod cannot be started or connected. Nothing is left behind in that case. */
  static async start(links: Pick<PodLinks, 'joinProbe'>): Promise<ProbePod> {
    const [unshare, perl] = ['unshare', 'perl'].map(requireExecutable);
    const args = ['--net', perl!, ...perlArguments(sources['probe-pod.pl'], [String(PROBE_PORT)])];
    const pod = new ProbePod(startProgram(unshare!, args, { env: {}, timeout: LIFETIME_MS, killSignal: 'SIGKILL' }));
    try {
      await pod.#readLine(); // The process is in its namespace now.
      pod.#link = await links.joinProbe(pod.child.pid!);
      return pod;
    } catch (error) {
      await pod.stop();
      throw error;
    }
  }

  get link(): ProbeLink {
    return this.#link!;
  }

  /** Tries all connections at once. Returns the error of each, or undefined if it succeeded. */
  async connect(connections: readonly Connection[]): Promise<(string | undefined)[]> {
    const words = connections.map(({ address, port, datagram }) =>
      datagram ? `udp,${address},${port},${datagram.toString('hex')}` : `tcp,${address},${port}`,
    );
    this.child.stdin.write(`${WAIT_SECONDS} ${words.join(' ')}\n`);
    const errnos = (await this.#readLine()).split(' ').map(Number);
    return errnos.map((errno) => (errno === 0 ? undefined : getSystemErrorMessage(-errno)));
  }

  async stop(): Promise<void> {
    await this.#link?.remove();
    this.child.kill('SIGKILL');
  }

  async #readLine(): Promise<string> {
    const next = await this.#lines.next();
    if (next.done) throw new Error(`the test pod exited: ${this.#errorOutput.split('\n')[0] || 'it was killed'}`);
    return next.value;
  }
}

function requireExecutable(name: string): string {
  const file = findSystemExecutable(name);
  if (file === undefined) throw new Error(`${name} is not installed`);
  return file;
}
