/** Decides when the container of a stack's pod has started for good, and when it has run once and is done. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Pod } from '../../schemas/meta/object.js';
import { COMPLETED, runsOnce } from '../../schemas/stacks/pod-settings.js';
import type { PodContainers } from './pod-containers.js';
import { currentOf } from './pod-observation.js';
import type { PodSandbox } from './pod-sandbox.js';
import type { PodTasks } from './pod-tasks.js';

/** Compose first looks at a container after this time. */
const SETTLE_MS = 500;
/** A machine or engine that shuts down stops a server, which may exit with 0, and its sandbox within this time. */
const SHUTDOWN_MS = 3_000;

export class StackLifecycle {
  /** The container that has run once. */
  #completedId: string | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly containers: PodContainers,
    private readonly sandbox: PodSandbox,
    private readonly tasks: PodTasks,
  ) {}

  /** Asks the runtime again before a new container counts as ready, because the event of its exit may be late. */
  settle(): void {
    const { unsettled } = this.containers.record;
    for (const [name, { id, startedMs }] of unsettled) {
      if (startedMs === undefined) continue;
      this.#runAt(startedMs + SETTLE_MS, `inspect ${id}`, async () => {
        if (this.containers.record.byId(id)?.current.state === 'running') await this.containers.inspect(id, name);
        if (unsettled.get(name)?.id === id) unsettled.delete(name);
      });
    }
  }

  /** Returns true if the container has exited with 0 by itself, and must not be restarted. */
  holdCompleted(pod: Pod): boolean {
    const { record } = this.containers;
    const { name } = pod.spec.containers[0]!;
    const current = currentOf(pod, record, name);
    const applies = runsOnce(pod) && pod.spec.restartPolicy === 'Always' && pod.spec.containers.length === 1;
    const wasStopped = !record.sandbox?.running || record.killDecisions.get(name)?.id === current?.id;
    if (!applies || wasStopped || current?.state !== 'exited' || current.exitCode !== 0) {
      if (record.waiting.get(name)?.reason === COMPLETED) record.waiting.delete(name);
      return false;
    }
    if (this.#completedId === current.id) record.waiting.set(name, { reason: COMPLETED });
    else
      this.#runAt((record.containers.get(name)?.exitedMs ?? 0) + SHUTDOWN_MS, 'inspect sandbox', async () => {
        await this.sandbox.inspect();
        this.#completedId = current.id;
      });
    return true;
  }

  #runAt(atMs: number, key: string, work: () => Promise<void>): void {
    if (this.clock.monotonic() < atMs) this.tasks.wakeAt(atMs);
    else this.tasks.tryRun(key, work);
  }
}
