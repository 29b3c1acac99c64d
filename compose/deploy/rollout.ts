/** Starts each service as soon as its dependencies allow, and waits until all are ready or one has failed. */
import { hasCode, ignoring } from '../../client/server-error.js';
import { describeNewAddresses } from '../../migrations/readers/compose/deploy/stable-addresses.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { completedPatch, deployedPatch, STOPPED_REPLICAS } from '../../schemas/stacks/service-actions.js';
import type { ServiceDependency } from '../convert/conversion.js';
import { applyWithKeptAnnotations, keepAnnotations } from './kept-annotations.js';
import type { ServicePlan } from './plan.js';
import type { Step } from './plan-step.js';
import type { ServiceObserver, ServiceState } from './service-observer.js';
import type { StackApi } from './stack-api.js';
import type { Reporter } from './stack-error.js';
import type { WatchedObjects } from './watched-objects.js';
import { isAddressService, lacksRoom } from './address-steps.js';
import { serviceOf } from './stack-objects.js';
import { RUN_ONCE, runsOnce } from '../../schemas/stacks/pod-settings.js';

export interface RolloutContext {
  readonly api: StackApi;
  readonly watched: WatchedObjects;
  readonly observer: ServiceObserver;
  readonly reporter: Reporter;
  /** A time of `performance.now()`. */
  readonly deadlineMs: number;
  /** Finish once the last service is applied. */
  readonly detach: boolean;
}

export interface RolloutResult {
  /** Only of the services that were applied. */
  readonly states: ReadonlyMap<string, ServiceState>;
  /** Services whose stuck pods were replaced. */
  readonly restarted: ReadonlySet<string>;
  readonly outcome: 'done' | 'failed' | 'timeout';
}

/** Grace periods expire without any change in the cluster. Looking again sends no request. */
const TICK_MS = 50;
const REMINDER_MS = 15_000;

/** Returns the object as it is afterwards. */
async function applyStep({ api, watched, deadlineMs }: RolloutContext, step: Step): Promise<KubeObject> {
  if (step.action === 'keep') return step.live!;
  if (step.action === 'update' && step.patch) return api.patch(step.live!, step.patch);
  if (step.action === 'replace' || step.action === 'rerun') {
    await keepAnnotations(api, [step.live!]);
    await watched.delete([step.live!], deadlineMs);
  }
  return applyWithKeptAnnotations(api, step.object);
}

/** Stable addresses come last, so that they use no quota that another Service needs. */
export async function applyShared(context: RolloutContext, steps: readonly Step[]): Promise<void> {
  const apply = (step: Step) =>
    applyStep(context, step).catch((error: unknown) => {
      if (!lacksRoom(step.object, error)) throw error;
      context.reporter.warn(`${serviceOf(step.object)} gets a new address with each update: ${error.message}`);
    });
  await Promise.all(steps.filter(({ object }) => !isAddressService(object)).map(apply));
  await Promise.all(steps.filter(({ object }) => isAddressService(object)).map(apply));
  const warning = describeNewAddresses(steps.filter(({ object }) => !isAddressService(object)));
  if (warning) context.reporter.warn(warning);
}

export class Rollout {
  readonly #begun = new Set<string>();
  readonly #applied = new Map<string, KubeObject>();
  readonly #states = new Map<string, ServiceState>();
  readonly #restarted = new Set<string>();
  readonly #writes = new Set<Promise<void>>();
  #error: Error | undefined;

  constructor(
    private readonly services: readonly ServicePlan[],
    private readonly context: RolloutContext,
  ) {}

  /** Throws if a request fails. */
  async run(): Promise<RolloutResult> {
    const { watched, deadlineMs } = this.context;
    for (let remindAtMs = performance.now() + REMINDER_MS; ; await watched.changed(TICK_MS)) {
      if (this.#error) throw this.#error;
      for (const service of this.services) this.#observe(service);
      const outcome = this.#outcome() ?? (performance.now() > deadlineMs ? 'timeout' : undefined);
      if (outcome) this.#warnOfVolumes();
      // A late write must not overtake a rollback.
      if (outcome) await Promise.all(this.#writes);
      if (outcome) return { states: this.#states, restarted: this.#restarted, outcome };
      for (const service of this.services) {
        if (this.#begun.has(service.name) || !service.dependsOn.every((one) => this.#isMet(one))) continue;
        this.#begun.add(service.name);
        this.#inBackground(this.#start(service));
      }
      if (performance.now() < remindAtMs) continue;
      remindAtMs += REMINDER_MS;
      const pending = [...this.#begun].filter((name) => (this.#states.get(name)?.phase ?? 'starting') === 'starting');
      this.context.reporter.progress(`still waiting for ${pending.join(', ')}`);
    }
  }

  #warnOfVolumes(): void {
    const { observer, reporter } = this.context;
    for (const service of this.services) {
      const workload = this.#applied.get(service.name);
      if (workload) for (const warning of observer.volumeWarningsOf(service, workload)) reporter.warn(warning);
    }
  }

  #inBackground(work: Promise<unknown>): void {
    const write: Promise<void> = work
      .catch((error: Error) => (this.#error ??= error))
      .then(() => {
        this.#writes.delete(write);
        this.context.watched.wake();
      });
    this.#writes.add(write);
  }

  /** Like Compose, it starts an unchanged service that is down, instead of waiting for its back-off to expire. */
  async #start(service: ServicePlan): Promise<void> {
    const { name, steps, workloadStep } = service;
    const { api, observer, reporter } = this.context;
    await Promise.all(steps.map((step) => applyStep(this.context, step)));
    if (workloadStep.action === 'replace') reporter.progress(`${name}: replacing its ${workloadStep.object.kind}`);
    let workload = await applyStep(this.context, workloadStep);
    workload = await api.patch(workload, deployedPatch(workload));
    await Promise.all(
      observer.podsWithOldPolicy(service, workload).map((pod) =>
        api.annotate(pod, RUN_ONCE, String(runsOnce(workload))).catch((error: unknown) => {
          ignoring(403, 404)(error);
          if (runsOnce(pod) && hasCode(error, 403))
            reporter.warn(`${name}: restart applies from its next pod on, because you may not patch pods`);
        }),
      ),
    );
    const stuck = observer.takeStuckPods(service, workload);
    if (stuck.length > 0) {
      this.#restarted.add(name);
      if (workload.kind === 'Job') workload = await applyStep(this.context, { ...workloadStep, action: 'rerun' });
      else await Promise.all(stuck.map((pod) => api.delete(pod)));
    }
    this.#applied.set(name, workload);
  }

  #observe(service: ServicePlan): void {
    const { name, workload } = service;
    const { api, observer, reporter } = this.context;
    const applied = this.#applied.get(name);
    const before = this.#states.get(name);
    if (!applied || before?.phase === 'failed' || before?.phase === 'finished') return;
    const state = observer.stateOf(service, applied);
    this.#states.set(name, state);
    if (state.detail !== before?.detail) reporter.progress(`${name}: ${state.detail}`);
    if (state.phase !== 'finished') return;
    if (workload.kind !== 'Deployment')
      return reporter.warn(`${name} exited with code 0, so it runs again and again, because it is global`);
    // The cluster does the same a few seconds later, unless it has only copies.
    if (service.workloadStep.patch) return this.#inBackground(api.patch(applied, completedPatch(applied)));
    const spec = workload['spec'] as { readonly replicas: number };
    const annotations = { ...workload.metadata.annotations, [STOPPED_REPLICAS]: String(spec.replicas) };
    this.#inBackground(
      api.apply({ ...workload, metadata: { ...workload.metadata, annotations }, spec: { ...spec, replicas: 0 } }),
    );
  }

  #isMet({ service, condition, required }: ServiceDependency): boolean {
    const state = this.#states.get(service);
    if (!state) return false;
    if (state.phase === 'failed') return !required || (condition === 'service_started' && state.isStarted);
    return condition === 'service_started' ? state.isStarted : state.phase !== 'starting';
  }

  /** A failure ends the rollout at once, unless the service is only an optional dependency of others. */
  #outcome(): RolloutResult['outcome'] | undefined {
    const { detach } = this.context;
    const failed = [...this.#states].filter(([, { phase }]) => phase === 'failed').map(([name]) => name);
    const isFatal = (name: string) => {
      const waiting = this.services.filter((service) => !detach || !this.#begun.has(service.name));
      const uses = waiting.flatMap(({ dependsOn }) => dependsOn.filter(({ service }) => service === name));
      if (detach) return uses.some((use) => !this.#isMet(use));
      return uses.length === 0 || uses.some(({ required }) => required);
    };
    if (failed.some(isFatal)) return 'failed';
    if (this.#states.size < this.services.length || this.#writes.size > 0) return undefined;
    if (detach) return 'done';
    if ([...this.#states.values()].some(({ phase }) => phase === 'starting')) return undefined;
    return failed.length > 0 ? 'failed' : 'done';
  }
}
