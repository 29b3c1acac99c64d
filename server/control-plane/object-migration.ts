/** Runs the migrations that write objects, and then keeps kube-system annotated for gateways of release 0.3.0. */
import type { ObjectContext } from '../../migrations/steps/access-rules.js';
import { objectSteps } from '../../migrations/steps/all-steps.js';
import { runSteps } from '../../migrations/steps/run-steps.js';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { ResourceCache, ResourceCaches } from '../../runtime/views/resource-cache.js';
import { BackOff } from '../../schemas/back-off.js';
import { ENFORCED, hasEnforcedAnnotation, withEnforcedAnnotation } from '../../schemas/kinds/core/enforcement.js';

export interface ObjectMigrationDependencies extends ObjectContext {
  readonly caches: ResourceCaches;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn'>;
}

const RETRY_FIRST_MS = 250;
const RETRY_MAX_MS = 30_000;
/** A new host's first attempts fail until the shards have owners. */
const QUIET_BELOW_MS = 4_000;

export class ObjectMigration {
  readonly #stopped = new AbortController();
  #isRestoring = false;

  constructor(private readonly deps: ObjectMigrationDependencies) {}

  /** Retries until it succeeds or is stopped, because the store can refuse writes for any time. Never rejects. */
  async start(): Promise<void> {
    await this.#retry('failed to migrate the stored objects', async () => {
      await runSteps(objectSteps, this.deps);
      await this.#followKubeSystem();
    });
    await this.#restoreAnnotation();
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** A gateway of release 0.3.0 lets an administrator remove the annotation. */
  async #followKubeSystem(): Promise<void> {
    const namespaces = await this.deps.caches.of('namespaces');
    const unsubscribe = namespaces.subscribe((changes) => {
      if (changes.some(({ key }) => key === ENFORCED.namespace)) void this.#restoreAnnotation();
    });
    this.#stopped.signal.addEventListener('abort', unsubscribe);
  }

  async #restoreAnnotation(): Promise<void> {
    if (this.#isRestoring) return;
    this.#isRestoring = true;
    await this.#retry(`failed to annotate ${ENFORCED.namespace} with ${ENFORCED.annotation}`, async () => {
      const namespaces = await this.deps.caches.of('namespaces');
      // The annotation can be removed again while it is being restored.
      for (let uid = findUnannotated(namespaces); uid !== undefined; uid = findUnannotated(namespaces)) {
        await this.deps.client.update('namespaces', ENFORCED.namespace, uid, withEnforcedAnnotation);
        await sleep(this.deps.clock, RETRY_FIRST_MS, this.#stopped.signal);
      }
    });
    this.#isRestoring = false;
  }

  async #retry(failure: string, work: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.deps;
    const { signal } = this.#stopped;
    const backOff = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
    while (!signal.aborted) {
      try {
        return await work();
      } catch (error) {
        if (backOff.delayMs >= QUIET_BELOW_MS) logger.warn({ error: (error as Error).message }, failure);
      }
      await sleep(clock, backOff.next(), signal).catch(() => {});
    }
  }
}

/** Returns the UID of kube-system if it lacks the annotation. */
function findUnannotated(namespaces: Pick<ResourceCache, 'get'>): string | undefined {
  const kubeSystem = namespaces.get(ENFORCED.namespace);
  return kubeSystem && !hasEnforcedAnnotation(kubeSystem.object) ? kubeSystem.uid : undefined;
}
