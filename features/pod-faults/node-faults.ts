/** Tracks the faults of a node's pods. No fault depends on this class to expire. */
import type { BusStream } from '../../bus/stream.js';
import { dialFirst, forward } from '../../node-agent/containers/forward.js';
import type { ActiveFaults, AgentView } from '../../node-agent/node/agent-features.js';
import type { PodWorker } from '../../node-agent/pod/pod-worker.js';
import { sleep, type Timer } from '../../runtime/process/clock.js';
import { type ActivePodFault, describePodFault, FAULTS_PER_POD_MAX } from '../../schemas/chaos/active-pod-faults.js';
import type { PodFault, PodFaultQuery, PodFaultResult } from '../../schemas/chaos/pod-faults-api.js';
import { chaosLimits } from '../../schemas/messages/chaos.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { keyOfObject } from '../../schemas/meta/object.js';

export interface Injection {
  isActive(): boolean;
  /** Set if the fault can end early without a call of `end`. Never rejects. */
  readonly ended?: Promise<unknown>;
  /** Idempotent. Never rejects. */
  end(): Promise<PodFaultResult>;
}

export interface Injector {
  /** Resolves when the fault is in force. It then expires even if the agent dies. */
  inject(worker: PodWorker, id: string, fault: PodFault): Promise<Injection>;
  /** Takes over a network fault of an earlier agent, with `forMs` left. Rejects if the kernel no longer has it. */
  adopt(worker: PodWorker, id: string, fault: PodFault): Promise<Injection>;
  /** Ends a fault of an earlier agent, if it exists. Never rejects. */
  removeUnknown(worker: PodWorker, id: string): Promise<void>;
}

interface TrackedFault {
  readonly worker: PodWorker;
  readonly fault: PodFault;
  readonly started: Promise<Injection>;
  readonly cleanup: Timer;
  injection?: Injection;
  /** What the pod's status shows, until the timer fires. */
  listing?: { readonly entry: ActivePodFault; readonly expiry: Timer } | undefined;
}

/** How long after a fault's expiry its client can still learn whether it was interrupted. */
const RETENTION_MS = 60_000;
/** How long a freeze waits for containers that are starting or stopping. The gateway waits longer. */
const SETTLE_MS_MAX = 15_000;
const SETTLE_POLL_MS = 100;

export class NodeFaults implements ActiveFaults {
  /** By the pod's name and UID, and the fault's ID. */
  readonly #faults = new Map<string, TrackedFault>();

  constructor(
    private readonly agent: Pick<AgentView, 'pods' | 'clock' | 'event'>,
    private readonly injector: Injector,
  ) {}

  /** Starting a fault is idempotent, and rejects with the reason if it cannot be applied. */
  async handle({ pod, uid, id, fault }: PodFaultQuery): Promise<PodFaultResult> {
    const key = `${pod} ${uid} ${id}`;
    const worker = [...this.agent.pods()].find((one) => one.uid === uid && keyOfObject(one.pod) === pod);
    const known = this.#faults.get(key);
    if (fault) {
      if (!worker?.sandbox?.running || worker.terminating) throw new Error('the pod is not running');
      if (known && !deepEqual(known.fault, fault)) throw new Error(`the pod has another fault with the id ${id}`);
      if (known?.injection?.isActive() === false) throw new Error(`the fault ${id} has ended: use another id`);
      await (known ? known.started : this.#start(key, worker, id, fault));
      return {};
    }
    if (known) return this.#end(key, known);
    if (worker) await this.injector.removeUnknown(worker, id);
    return { interruption: "the node's agent does not know the fault, and may have restarted" };
  }

  /** Tracks the faults in the pod's stored status that the kernel still applies. A freeze has ended with its agent. */
  adopt(worker: PodWorker, listed: readonly ActivePodFault[]): void {
    for (const entry of listed) {
      const key = `${keyOfObject(worker.pod)} ${worker.uid} ${entry.id}`;
      if (entry.action === 'freeze' || this.#faults.has(key) || !worker.sandbox?.running) continue;
      const fault = {
        action: entry.action,
        forMs: Math.min(entry.endsAtMs - this.agent.clock.now(), chaosLimits.forMsMax),
      };
      this.#track(key, worker, fault, this.injector.adopt(worker, entry.id, fault), () => entry).catch(() => {});
    }
  }

  listedFor(uid: string): readonly ActivePodFault[] {
    return [...this.#faults.values()].flatMap(({ worker, injection, listing }) =>
      worker.uid === uid && listing && injection?.isActive() ? [listing.entry] : [],
    );
  }

  thaw(uid: string): void {
    for (const { worker, fault, started } of this.#faults.values())
      if (worker.uid === uid && fault.action === 'freeze') started.then((one) => one.end()).catch(() => {});
  }

  isFrozen(containerId: string): boolean {
    return this.#isActive(({ worker, fault }) => fault.action === 'freeze' && worker.runningIds.includes(containerId));
  }

  defersStarts(uid: string): boolean {
    return [...this.#faults.values()].some(
      ({ worker, fault, injection }) =>
        worker.uid === uid && fault.action === 'freeze' && (injection?.isActive() ?? true),
    );
  }

  portForward(target: PodWorker, port: number, stream: BusStream): Promise<void> | undefined {
    if (!this.#isActive(({ worker, fault }) => fault.action !== 'freeze' && worker === target)) return undefined;
    return dialFirst(target.sandbox?.ips ?? [], port, this.agent.clock).then((socket) => forward(socket, stream));
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#faults].map(([key, tracked]) => this.#end(key, tracked)));
  }

  #isActive(matches: (tracked: TrackedFault) => boolean): boolean {
    return [...this.#faults.values()].some((tracked) => tracked.injection?.isActive() && matches(tracked));
  }

  async #start(key: string, worker: PodWorker, id: string, fault: PodFault): Promise<void> {
    if ([...this.#faults.values()].filter((one) => one.worker === worker).length >= FAULTS_PER_POD_MAX)
      throw new Error(`the pod already has ${FAULTS_PER_POD_MAX} faults`);
    const { clock } = this.agent;
    const describe = () => ({
      id,
      action: fault.action,
      endsAtMs: clock.now() + fault.forMs,
      description: describePodFault(fault),
    });
    await this.#track(key, worker, fault, this.#inject(worker, id, fault), describe);
    this.agent.event(worker.pod, 'Warning', 'FaultInjected', `Chaos fault ${fault.action} for ${fault.forMs / 1_000}s`);
  }

  /** Rejects if `started` does. `describe` is called when the fault is in force. */
  async #track(
    key: string,
    worker: PodWorker,
    fault: PodFault,
    started: Promise<Injection>,
    describe: () => ActivePodFault,
  ): Promise<void> {
    const { clock } = this.agent;
    const cleanup = clock.after(fault.forMs + RETENTION_MS, () => void this.#end(key, tracked));
    const tracked: TrackedFault = { worker, fault, cleanup, started };
    this.#faults.set(key, tracked);
    try {
      tracked.injection = await tracked.started;
    } catch (error) {
      await this.#end(key, tracked);
      throw error;
    }
    tracked.listing = { entry: describe(), expiry: clock.after(fault.forMs, () => unlist(tracked)) };
    void tracked.injection.ended?.then(() => unlist(tracked));
    worker.wake();
  }

  async #inject(worker: PodWorker, id: string, fault: PodFault): Promise<Injection> {
    const { clock } = this.agent;
    if (fault.action === 'latency') await this.#freeDelayQueue(worker);
    const deadlineMs = clock.monotonic() + SETTLE_MS_MAX;
    while (fault.action === 'freeze' && worker.isStartingOrStopping) {
      if (clock.monotonic() >= deadlineMs) throw new Error('a container of the pod is still starting or stopping');
      await sleep(clock, SETTLE_POLL_MS);
    }
    return this.injector.inject(worker, id, fault);
  }

  /** A pod has one queue, which the late cleanup of an expired latency would take from the next. */
  async #freeDelayQueue(worker: PodWorker): Promise<void> {
    const earlier = [...this.#faults.values()].filter((one) => one.worker === worker && one.fault.action === 'latency');
    if (earlier.some(({ injection }) => injection?.isActive() ?? true))
      throw new Error('the pod already has a latency: wait for it to end, or run `troupe chaos calm`');
    for (const { injection } of earlier) await injection?.end();
  }

  /** Never rejects. */
  async #end(key: string, tracked: TrackedFault): Promise<PodFaultResult> {
    const { worker, started, cleanup } = tracked;
    cleanup.cancel();
    const result = await started.then((one) => one.end()).catch(({ message }: Error) => ({ interruption: message }));
    this.#faults.delete(key);
    unlist(tracked);
    return worker.terminating ? {} : result;
  }
}

/** Removes the fault from its pod's status. Idempotent. */
function unlist(tracked: TrackedFault): void {
  if (!tracked.listing) return;
  tracked.listing.expiry.cancel();
  tracked.listing = undefined;
  tracked.worker.wake();
}
