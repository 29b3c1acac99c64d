/** Holds back the containers of a spare, and keeps on the node all that they need to start offline. */
import { posix } from 'node:path';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { type Primary, primaryOf, STANDBY, type StartReason } from '../../schemas/kinds/pod/spares.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import { volumePathsOf } from '../../schemas/stacks/undeclared-volumes.js';
import type { ImageInfo } from '../containers/container-runtime.js';
import { assertConfigExists } from '../volumes/volume-content.js';
import { environmentFor } from './container-starter.js';
import { ensureImage } from './image-puller.js';
import type { PodContainers } from './pod-containers.js';
import { graceSecondsOf } from './pod-facts.js';
import { PodPause } from './pod-pause.js';
import type { PodServices } from './pod-services.js';
import type { PodTasks } from './pod-tasks.js';
import { volumeSources } from './volume-sources.js';

/** Repeats the whole preparation, which also restores an image's holder. */
const RECHECK_MS = 600_000;
/** Notices an image that someone has removed. The CRI has no events for images. */
const IMAGE_CHECK_MS = 5_000;

export class PodStandby {
  /** The spare is about to stop, and should get no new connections. */
  isDraining = false;
  #reason: StartReason | undefined;
  #stopping: PodPause | undefined;
  #problem: string | undefined = 'Its images and configuration are not on the node yet';
  /** Whether the images are known to keep no data. Until then, the spare does not start. */
  #isStateless: boolean;
  #checkAtMs = 0;
  #imageCheckAtMs = 0;
  #preparedSandbox: string | undefined;
  readonly #pulled = new Set<string>();

  /** Call it after the pod's containers have been adopted. */
  constructor(
    private readonly firstPrimary: Primary,
    private readonly services: PodServices,
    private readonly host: { readonly pod: Pod; wake(): void },
    private readonly containers: PodContainers,
    private readonly tasks: PodTasks,
  ) {
    if (containers.record.anyRunning) this.#reason = 'PrimaryNotReady';
    this.#isStateless = stackOf(host.pod) === undefined || containers.record.containers.size > 0;
  }

  /** In a rollout, the control plane assigns the spare to its primary's successor. */
  get primary(): Primary {
    return primaryOf(this.host.pod.metadata) ?? this.firstPrimary;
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
    const problem = isSetUp ? this.#problem : (record.mountFailure ?? 'Its sandbox or its volumes are not set up');
    const state = {
      reason: problem ? 'SpareNotPrepared' : STANDBY,
      message: problem ?? `Spare of ${this.#primaryText}`,
    };
    record.spare = { status: 'False', ...state };
    for (const { name } of this.#all) record.waiting.set(name, state);
    if (isSetUp) this.#keepPrepared();
  }

  #keepPrepared(): void {
    const nowMs = this.services.clock.monotonic();
    if (nowMs >= this.#checkAtMs || this.containers.record.sandbox?.id !== this.#preparedSandbox)
      this.tasks.tryRun('standby', () => this.#prepare());
    else if (nowMs >= this.#imageCheckAtMs) this.tasks.tryRun('standby', () => this.#checkImages());
    else this.tasks.wakeAt(this.#imageCheckAtMs);
  }

  async #checkImages(): Promise<void> {
    const { clock, runtime } = this.services;
    this.#imageCheckAtMs = clock.monotonic() + IMAGE_CHECK_MS;
    for (const { image = '' } of this.#all) if (!(await runtime.image(image))) this.#checkAtMs = 0;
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
    this.#preparedSandbox = containers.record.sandbox?.id;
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
      // The volumes keep their files for now, but are written again after a reboot.
      await assertConfigExists(host.pod, volumeSources(services, host.pod));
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
    if (!present && this.#problem === undefined) {
      this.#problem = `its image ${name} has been removed from the node, and is being pulled again`;
      this.host.wake();
    }
    const image = present ?? (await ensureImage(this.services, this.host.pod, container, this.containers.backOff));
    this.#pulled.add(name);
    await this.#hold(name, image);
    return image;
  }

  /** A spare works without a holder, for as long as nobody removes its image. */
  async #hold(name: string, { id }: ImageInfo): Promise<void> {
    const { runtime, logger } = this.services;
    await runtime.holdImage?.(this.#preparedSandbox!, { id, name }).catch(({ message }: Error) => {
      logger.warn({ image: name, error: message }, "failed to protect a spare's image from removal");
    });
  }
}

/** A stack keeps the data in its images' volumes, which the control plane does not know. */
function assertStateless(pod: Pod, { volumeMounts = [] }: Container, image: ImageInfo): void {
  const mounted = volumeMounts.map(({ mountPath }) => posix.resolve('/', mountPath));
  const kept = volumePathsOf(image.volumes).find((path) => !mounted.includes(path));
  if (kept && stackOf(pod) !== undefined) throw new Error(`the data in the image's VOLUME ${kept} cannot move`);
}
