/** Sends inputs, and measures the server's CPU time for each until its controllers and nodes are idle again. */
import type { Call, Reply } from './api-session.js';
import type { SharedCluster } from './shared-cluster.js';

export interface Input {
  readonly title: string;
  /** Sent in order until one is refused. `name` is unused so far. */
  readonly calls: (name: string) => readonly Call[];
  /** Returns the input to send next, if the response says that this one is too large. */
  readonly smaller?: (response: string) => Input | undefined;
  /** Sent and measured one by one if this input is accepted. */
  readonly updates?: (name: string) => Readonly<Record<string, Call>>;
  /** If the team lacks the permission, the administrator sends it. */
  readonly isAlsoForAdmin?: boolean;
}

const BATCH_SIZE = 24;
/** No input costs more than its batch, so only those of a more expensive batch are measured alone. */
const BATCH_CPU_MS = 900;
/** Kubernetes refuses this mistake with the status 504, and so does Troupe. */
const AS_IN_KUBERNETES = /"message":"Too large resource version/;
const NOT_SIMULATED = /a simulated node keeps no/;

const headOf = ({ body }: Reply): string => body.toString('utf8', 0, 600);

export class Sweep {
  readonly failures: string[] = [];
  readonly accepted = new Set<Input>();
  readonly costs: { readonly title: string; readonly input: Input; readonly cpuMs: number }[] = [];
  sent = 0;
  /** The collections that may hold objects. */
  readonly #used = new Set<string>();

  constructor(private readonly cluster: SharedCluster) {}

  async inBatches(inputs: readonly Input[]): Promise<void> {
    for (let start = 0; start < inputs.length; start += BATCH_SIZE) {
      const batch = inputs.slice(start, start + BATCH_SIZE);
      const [, cpuMs] = await this.#measure(batch, () => Promise.all(batch.map((input) => this.send(input))));
      await this.#clear();
      if (cpuMs > BATCH_CPU_MS) for (const input of batch) await this.alone(input);
    }
  }

  async alone(input: Input): Promise<void> {
    const name = this.#nextName();
    const record = async (title: string, work: () => Promise<Reply>) => {
      const [reply, cpuMs] = await this.#measure([input], work);
      this.costs.push({ title: `${title} (${reply.status})`, input, cpuMs });
      return reply;
    };
    const reply = await record(input.title, () => this.send(input, name));
    for (const [how, call] of Object.entries((reply.status < 300 && input.updates?.(name)) || {}))
      await record(`${input.title}, then ${how}`, () => this.#call(input, call));
    await this.#clear();
    const smaller = input.smaller?.(headOf(reply));
    if (smaller) await this.alone(smaller);
  }

  /** Leaves the objects in the cluster. Returns the last reply. */
  async send(input: Input, name = this.#nextName()): Promise<Reply> {
    let reply!: Reply;
    for (const call of input.calls(name)) {
      reply = await this.#call(input, call);
      // Dry runs and queries leave nothing behind.
      if (reply.status >= 300 || call.path.includes('?')) return reply;
      if (call.method === 'POST' && !call.path.includes(name)) this.#used.add(call.path);
    }
    this.accepted.add(input);
    return reply;
  }

  #nextName(): string {
    return `input-${this.sent++}`;
  }

  async #call({ title, isAlsoForAdmin }: Input, call: Call): Promise<Reply> {
    let reply = await this.cluster.team.send(call);
    if (reply.status === 403 && isAlsoForAdmin) reply = await this.cluster.admin.send(call);
    const isWrong =
      reply.status >= 500
        ? ![AS_IN_KUBERNETES, NOT_SIMULATED].some((known) => known.test(headOf(reply)))
        : reply.status === 401;
    if (isWrong) this.failures.push(`${title}: ${call.method} got ${reply.status} ${headOf(reply)}`);
    return reply;
  }

  async #measure<T>(inputs: readonly Input[], work: () => Promise<T>): Promise<[result: T, cpuMs: number]> {
    const { cluster } = this;
    const titles = inputs.length === 1 ? inputs[0]!.title : `from ${inputs[0]!.title} to ${inputs.at(-1)!.title}`;
    try {
      const before = cluster.cpuMs();
      const result = await work();
      if (this.#used.size > 0) await cluster.idle();
      const readErrors = this.#used.size > 0 ? await cluster.readBack(this.#used) : [];
      const cpuMs = cluster.cpuMs() - before;
      for (const error of [...readErrors, ...cluster.takeLoggedErrors()]) this.failures.push(`${titles}: ${error}`);
      return [result, cpuMs];
    } catch (cause) {
      throw new Error(`${titles}: ${String(cause)}\n${cluster.troupe.output.slice(-2_000)}`, { cause });
    }
  }

  async #clear(): Promise<void> {
    if (this.#used.size > 0) await this.cluster.clear(this.#used);
    this.#used.clear();
  }
}
