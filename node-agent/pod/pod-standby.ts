/** Holds back the containers of a spare, and keeps on the node all that they need to start offline. */
import { posix } from 'node:path';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { type Primary, STANDBY, type StartReason } from '../../schemas/kinds/pod/spares.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import { volumePathsOf } from '../../schemas/stacks/undeclared-volumes.js';
import type { ImageInfo } from '../containers/container-runtime.js';
import { environmentFor } from './container-starter.js';
import { ensureImage } from './image-puller.js';
import type { PodContainers } from './pod-containers.js';
import { graceSecondsOf } from './pod-facts.js';
import { PodPause } from './pod-pause.js';
import type { PodServices } from './pod-services.js';
import type { PodTasks } from './pod-tasks.js';

/** Notices an image that someone has removed. */
const RECHECK_MS = 600_000;

export class PodStandby {
  /** The spare is about to stop, and should get no new connections. */
  isDraining = false;
  #reason: StartReason | undefined;
  #stopping: PodPause | undefined;
  #problem: string | undefined = 'Its images and configuration are not on the node yet';
  /** Whether the images are known to keep no data. Until then, the spare does not start. */
  #isStateless: boolean;
  #checkAtMs = 0;
  readonly #pulled = new Set<string>();

  /** Call it after the pod's containers have been adopted. */
  constructor(
    readonly primary: Primary,
    private readonly services: PodServices,
    private readonly host: { readonly pod: Pod; wake(): void },
    private readonly containers: PodContainers,
    private readonly tasks: PodTasks,
  ) {
    if (containers.record.anyRunning) this.#reason = 'PrimaryNotReady';
    this.#isStateless = stackOf(host.pod) === undefined || containers.record.containers.size > 0;
  }

  get isStarted(): boolean {
    return this.#reason !== undefined;
  }

  /** Idempotent. */
  start(reason: StartReason, isDraining: boolean): void {
    if (!this.#isStateless || (reason === this.#reason && isDraining === this.isDraining)) return;
    if (!this.isStarted) {
      this.services.event(this.host.pod, 'Warning', 'SpareStarted', `Taking over from ${this.#primaryText}`);
      this.#stopping?.end();
      this.#stopping = undefined;
      this.containers.record.waiting.clear();
    }
    [this.#reason, this.isDraining] = [reason, isDraining];
    this.host.wake();
  }

  /** Idempotent. */
  stop(): void {
    if (!this.isStarted) return;
    this.services.event(this.host.pod, 'Normal', 'SpareStopped', `Handing back to ${this.#primaryText}`);
    this.#reason = undefined;
    this.#stopping = new PodPause(this.services, this.host, this.containers, this.tasks);
    this.#stopping.begin('', graceSecondsOf(this.host.pod));
    this.host.wake();
  }

  configChanged(): void {
    this.#checkAtMs = 0;
  }

  /** Called again after every change. */
  step(): void {
    const { record } = this.containers;
    if (this.#reason) {
      record.spare = { status: 'True', reason: this.#reason, message: `Stands in for ${this.#primaryText}` };
      return;
    }
    this.#stopping?.step();
    const isSetUp = record.sandbox?.running && record.volumesReady;
    const problem = isSetUp ? this.#problem : 'Its sandbox or its volumes are not set up';
    const state = {
      reason: problem ? 'SpareNotPrepared' : STANDBY,
      message: problem ?? `Spare of ${this.#primaryText}`,
    };
    record.spare = { status: 'False', ...state };
    for (const { name } of this.#all) record.waiting.set(name, state);
    if (this.services.clock.monotonic() < this.#checkAtMs) this.tasks.wakeAt(this.#checkAtMs);
    else if (isSetUp) this.tasks.tryRun('standby', () => this.#prepare());
  }

  get #primaryText(): string {
    return `pod ${this.primary.name} on node ${this.primary.node}`;
  }

  get #all(): Container[] {
    const { initContainers = [], containers } = this.host.pod.spec;
    return [...initContainers, ...containers];
  }

  async #prepare(): Promise<void> {
    const { services, host, containers } = this;
    this.#checkAtMs = services.clock.monotonic() + RECHECK_MS;
    try {
      for (const container of this.#all) assertStateless(host.pod, container, await this.#ensureImage(container));
      this.#isStateless = true;
      for (const container of this.#all) {
        // Init containers write the files of such variables.
        const env = container.env?.filter(({ valueFrom }) => !valueFrom?.fileKeyRef);
        await environmentFor(services, {
          pod: host.pod,
          container: { ...container, env },
          sandbox: containers.record.sandbox!,
        });
        if (container.imagePullPolicy === 'Always' && !services.allowsCachedImages?.())
          throw new Error('imagePullPolicy Always needs the registry, because the Site has allowCachedImages: false');
      }
      this.#problem = undefined;
    } catch (error) {
      [this.#problem, this.#checkAtMs] = [(error as Error).message, 0];
      throw error;
    }
  }

  /** Asks the registry once, because the site's link may be metered. */
  async #ensureImage(container: Container): Promise<ImageInfo> {
    const { image: name = '' } = container;
    const present = this.#pulled.has(name) ? await this.services.runtime.image(name) : undefined;
    const image = present ?? (await ensureImage(this.services, this.host.pod, container, this.containers.backOff));
    this.#pulled.add(name);
    return image;
  }
}

/** A stack keeps the data in its images' volumes, which the control plane does not know. */
function assertStateless(pod: Pod, { volumeMounts = [] }: Container, image: ImageInfo): void {
  const mounted = volumeMounts.map(({ mountPath }) => posix.resolve('/', mountPath));
  const kept = volumePathsOf(image.volumes).find((path) => !mounted.includes(path));
  if (kept && stackOf(pod) !== undefined) throw new Error(`the data in the image's VOLUME ${kept} cannot move`);
}
