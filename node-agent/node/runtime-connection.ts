/**
 * Connects the agent to the container runtime: retries until it responds, dispatches its events to pod workers, and
 * resyncs after events may have been missed.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { ContainerRuntime } from '../containers/container-runtime.js';
import type { Adoption } from './adoption.js';
import { agentLimits } from '../agent-limits.js';
import { type Machine, RUNTIME_DOWN } from './machine.js';
import type { NodePods } from './node-pods.js';

export interface RuntimeConnectionDependencies {
  readonly nodeName: string;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly machine: Machine;
  readonly adoption: Adoption;
  readonly pods: NodePods;
  /** Called once the runtime's containers have been listed, so that pods may start. */
  connected(): void;
}

export class RuntimeConnection {
  #watch: { close(): void } | undefined;
  #stopped = false;

  constructor(private readonly deps: RuntimeConnectionDependencies) {}

  watch(): void {
    const { adoption, pods, runtime } = this.deps;
    this.#watch = runtime.watch(
      (event) => {
        const actor = pods.get(event.pod.uid);
        if (actor) actor.onRuntimeEvent(event);
        else adoption.markStale(event.pod.uid);
      },
      () => void this.#resync(),
    );
  }

  /** Makes one attempt and schedules retries until one succeeds. */
  async connect(): Promise<void> {
    const { adoption, clock, logger, machine, nodeName } = this.deps;
    try {
      await machine.refreshInfo();
      await adoption.list();
      machine.setConnected();
      this.deps.connected();
    } catch (error) {
      if (this.#stopped) return;
      machine.setDisconnected();
      logger.warn({ node: nodeName, error: (error as Error).message }, RUNTIME_DOWN);
      clock.after(agentLimits.reconnectMaxMs / 10, () => !this.#stopped && void this.connect());
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#watch?.close();
  }

  async #resync(): Promise<void> {
    const { adoption, machine, pods } = this.deps;
    if (!adoption.isListed || this.#stopped) return;
    try {
      const found = await adoption.list();
      for (const actor of pods.all()) {
        const own = found.get(actor.uid);
        actor.resync(own?.sandboxes ?? [], own?.containers ?? []);
      }
    } catch {
      machine.setDown(); // Pods keep their status, and the heartbeat reports why the node is not ready.
    }
  }
}
