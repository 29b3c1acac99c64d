/** Inspects a pod's sandbox and containers when the runtime reports an event. An event alone is never trusted. */
import type { ContainerState, RuntimeEvent, Sandbox } from '../containers/container-runtime.js';
import type { PodTasks } from './pod-tasks.js';
import type { PodContainers } from './pod-containers.js';
import type { PodSandbox } from './pod-sandbox.js';

export class PodInspection {
  constructor(
    private readonly containers: PodContainers,
    private readonly sandbox: PodSandbox,
    private readonly tasks: PodTasks,
  ) {}

  onEvent(event: RuntimeEvent): void {
    if (event.kind === 'sandbox-exited') return this.#inspectSandbox();
    const known = this.containers.record.byId(event.id);
    if (!known || known.current.state === 'exited') return;
    if (event.kind === 'started' && known.current.state === 'running') return;
    this.#inspect({ id: event.id, name: known.current.name });
  }

  /**
   * Inspects whatever differs from a recent listing, after events may have been missed. The listing is only a hint: it
   * lacks containers created since, and a pod wrongly considered lost would run twice.
   */
  resync(sandboxes: readonly Sandbox[], containers: readonly ContainerState[]): void {
    if (this.tasks.count > 0) return;
    const { sandbox, containers: known } = this.containers.record;
    if (sandbox?.running && !sandboxes.some(({ id, running }) => id === sandbox.id && running)) this.#inspectSandbox();
    const states = new Map(containers.map(({ id, state }) => [id, state]));
    for (const [name, { current }] of known) {
      const { id, state } = current;
      if (state !== 'exited' && states.get(id) !== state) this.#inspect({ id, name });
    }
  }

  /** Inspects the sandbox and all containers from a stale listing. */
  all(containers: readonly ContainerState[]): void {
    this.#inspectSandbox();
    for (const container of containers) this.#inspect(container);
  }

  #inspectSandbox(): void {
    this.tasks.run('inspect sandbox', () => this.sandbox.inspect());
  }

  #inspect({ id, name }: Pick<ContainerState, 'id' | 'name'>): void {
    this.tasks.run(`inspect ${id}`, () => this.containers.inspect(id, name));
  }
}
