/** Where the runtime says that something has happened to one pod, it is asked how that is now: an event alone is not believed. */
import type { ContainerState, RuntimeEvent, Sandbox } from '../containers/container-runtime.js';
import type { Chores } from './chores.js';
import type { PodContainers } from './pod-containers.js';
import type { PodSandbox } from './pod-sandbox.js';

export class PodInspection {
  constructor(
    private readonly containers: PodContainers,
    private readonly sandbox: PodSandbox,
    private readonly chores: Chores,
  ) {}

  onEvent(event: RuntimeEvent): void {
    if (event.kind === 'sandbox-exited') return this.#inspectSandbox();
    const known = this.containers.record.byId(event.id);
    if (!known || known.current.state === 'exited') return;
    if (event.kind === 'started' && known.current.state === 'running') return;
    this.#inspect({ id: event.id, name: known.current.name });
  }

  /**
   * What the runtime had of this pod a moment ago, after events may have been missed. It only says where to look: what was made since isn't in it, and a pod that
   * counted as lost would run twice.
   */
  resync(sandboxes: readonly Sandbox[], containers: readonly ContainerState[]): void {
    if (this.chores.count > 0) return;
    const { sandbox, containers: known } = this.containers.record;
    if (sandbox?.running && !sandboxes.some(({ id, running }) => id === sandbox.id && running)) this.#inspectSandbox();
    const states = new Map(containers.map(({ id, state }) => [id, state]));
    for (const [name, { current }] of known) {
      const { id, state } = current;
      if (state !== 'exited' && states.get(id) !== state) this.#inspect({ id, name });
    }
  }

  /** These were listed a while ago. */
  all(containers: readonly ContainerState[]): void {
    this.#inspectSandbox();
    for (const container of containers) this.#inspect(container);
  }

  #inspectSandbox(): void {
    this.chores.run('inspect sandbox', () => this.sandbox.inspect());
  }

  #inspect({ id, name }: Pick<ContainerState, 'id' | 'name'>): void {
    this.chores.run(`inspect ${id}`, () => this.containers.inspect(id, name));
  }
}
