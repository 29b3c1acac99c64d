/** Slows down a machine's runtime, so that kills hit its calls, and checks what the agent's instances ask of it. */
import { sleep } from '../../../runtime/process/clock.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { World } from '../../../simulator/world/world.js';
import type { SimMachine } from '../sim-machine.js';

/** Less than the time for which a restart waits. */
const CALL_MS_MAX = 800;

export class RuntimeAudit {
  readonly #calls = new Set<string>();

  constructor(
    private readonly world: World,
    readonly machine: SimMachine,
  ) {
    const { runtime } = machine;
    const createSandbox = runtime.createSandbox.bind(runtime);
    const createContainer = runtime.createContainer.bind(runtime);
    const startContainer = runtime.startContainer.bind(runtime);
    const random = world.random(`calls on ${machine.name}`);
    const slowly = <T>(what: string, call: () => Promise<T>) => this.#run(what, random.next() * CALL_MS_MAX, call);
    runtime.createSandbox = (spec, isWanted) =>
      slowly(`create the sandbox of ${spec.pod.name}`, () => createSandbox(spec, isWanted));
    runtime.createContainer = (sandbox, spec) =>
      slowly(`create the container of ${spec.pod.name}`, () => createContainer(sandbox, spec));
    runtime.startContainer = (id) => slowly(`start ${id}`, () => startContainer(id));
    this.#watchStarts();
  }

  get isBusy(): boolean {
    return this.#calls.size > 0;
  }

  /** Checks that the machine has a sandbox and a container for each of its pods, and nothing else. */
  async expectOnly(pods: readonly Pod[]): Promise<void> {
    const { name, runtime } = this.machine;
    const wanted = pods.flatMap(({ metadata, spec }) => (spec.nodeName === name ? metadata.name : [])).toSorted();
    const { sandboxes, containers } = await runtime.list();
    for (const found of [sandboxes, containers].map((all) => all.map(({ pod }) => pod.name).toSorted()))
      if (found.join() !== wanted.join())
        this.world.broken('a killed agent leaves nothing behind', `${name} has ${found.join()} for ${wanted.join()}`);
  }

  #watchStarts(): void {
    const started = new Set<string>();
    this.machine.runtime.watch(({ kind, pod }) => {
      if (kind !== 'started') return;
      if (started.has(pod.uid)) this.world.broken('killing an agent restarts no container', pod.name);
      started.add(pod.uid);
    });
  }

  async #run<T>(what: string, delayMs: number, call: () => Promise<T>): Promise<T> {
    if (this.#calls.has(what)) this.world.broken('a killed agent does not act beside its successor', `both ${what}`);
    this.#calls.add(what);
    await sleep(this.machine.hardware.clock, delayMs);
    return call().finally(() => this.#calls.delete(what));
  }
}
