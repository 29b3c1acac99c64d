/** A hub as `troupe up` runs it, and what it has used. */
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { decodeResourceVersion } from '../../schemas/meta/resource-version.js';
import { cpuMicros, memoryOf } from '../harness/process-facts.js';
import { TroupeServer } from '../harness/troupe-server.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';

const nodeFlags = [
  '--expose-gc',
  '--import',
  fileURLToPath(new URL('../../test/harness/cluster/heap-probe.js', import.meta.url)),
];
const DEADLINE_MS = 600_000;
/** Longer than any delay by which the hub batches its status writes. */
const QUIET_MS = 1_200;

export interface HubMemory {
  /** The JavaScript heap and buffers after a garbage collection. */
  readonly retainedMb: number;
  /** Without the store's file and the executable. */
  readonly residentMb: number;
}

export async function until(what: string, holds: () => unknown, pollMs = 10): Promise<void> {
  for (const endMs = performance.now() + DEADLINE_MS; !(await holds()); await pause(pollMs))
    if (performance.now() > endMs) throw new Error(`timed out waiting for ${what}`);
}

export class Hub {
  #metricsPath: string | undefined;

  private constructor(
    readonly server: TroupeServer,
    readonly connection: H2Connection,
    /** Its patches are server-side applies. */
    readonly applying: H2Connection,
  ) {}

  static async start(data: string, place = '127.0.0.1:0'): Promise<Hub> {
    const server = await TroupeServer.start({ data, nodeFlags, upFlags: ['--api', place] });
    const open = (type?: string) => H2Connection.open(server.target, type);
    return new Hub(server, await open(), await open('application/apply-patch+yaml'));
  }

  get place(): string {
    const { host, port } = this.server.target;
    return `${host}:${port}`;
  }

  get cpuMs(): number {
    return cpuMicros(this.server.pid) / 1_000;
  }

  /** Counts the commits of all types, except for the Leases that the hub renews for itself. */
  async commits(): Promise<number> {
    this.#metricsPath ??= /\/metrics\/hosts\/[^/"]+/.exec(await this.#text('/metrics/targets'))![0];
    const leases = async () => {
      const list = await answerOf(this.connection, '/apis/coordination.k8s.io/v1/leases?limit=1');
      return decodeResourceVersion((list as { metadata: { resourceVersion: string } }).metadata.resourceVersion)!
        .revision;
    };
    for (;;) {
      const [before, metrics] = [await leases(), await this.#text(this.#metricsPath)];
      if (before === (await leases())) return Number(/^troupe_commits_total\S* (\d+)/m.exec(metrics)![1]) - before;
    }
  }

  async untilQuiet(): Promise<void> {
    let last = Number.NaN;
    await until('the hub to stop committing', async () => last === (last = await this.commits()), QUIET_MS);
  }

  async memory(): Promise<HubMemory> {
    const { server } = this;
    const offset = server.output.length;
    const printed = () => /retained bytes: (\d+)\n/.exec(server.output.slice(offset));
    process.kill(server.pid, 'SIGUSR2');
    await until('the size of the heap', printed);
    const { rssMb, fileMb } = memoryOf(server.pid);
    return { retainedMb: Number(printed()![1]) / 1e6, residentMb: rssMb - fileMb };
  }

  async stop(): Promise<void> {
    this.connection.close();
    this.applying.close();
    await this.server.stop();
  }

  #text(path: string): Promise<string> {
    let text = '';
    return new Promise((resolve) =>
      this.connection.get(path, { data: (bytes) => (text += bytes.toString()), end: () => resolve(text) }),
    );
  }
}
