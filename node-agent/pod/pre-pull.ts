/**
 * Pulls images while a pod on a node in a site keeps running: those that its controller requests for the pod's
 * replacement, or those of containers whose image was changed in place. Reports the progress as a pod condition.
 */
import type { Timer } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import {
  imageList,
  imageRequestOf,
  PULLED_CONDITION,
  pullableImages,
  pulledMessage,
  type PullReason,
  SLOT_ANNOTATION,
  type WantedImage,
} from '../../schemas/sites/image-pulls.js';
import { agentLimits } from '../agent-limits.js';
import { ensureImage, type ImageServices, needsPull } from './image-puller.js';
import { isSidecar } from './pod-facts.js';
import type { PodObservation } from './pod-observation.js';
import type { PodRecord } from './pod-record.js';
import type { PodServices } from './pod-services.js';
import { RestartBackOff } from './restart-back-off.js';
import { runtimeLabels } from './runtime-labels.js';

/** Twice the kubelet's maximum, because each retry also costs a few messages on a metered link. */
const RETRY_MAX_MS = 600_000;

export interface PrePullHost {
  readonly pod: Pod;
  readonly terminating: boolean;
  wake(): void;
}

interface Wanted {
  readonly images: readonly WantedImage[];
  /** Absent for a change in place, which uses the pod's own pull secrets. */
  readonly secrets?: readonly string[];
}

interface Job {
  readonly wanted: Wanted;
  readonly backOff: BackOff;
  missing: readonly WantedImage[];
  /** Undefined while the node's images are being checked. */
  reason?: PullReason;
  retry?: Timer;
}

export class PrePull {
  #job: Job | undefined;

  constructor(
    private readonly services: PodServices,
    private readonly host: PrePullHost,
    private readonly record: PodRecord,
  ) {
    // A restarted agent repeats its last report until it has checked the images, so that the pod keeps its slot.
    const { status, reason, message } = conditionOf(host.pod.status?.conditions, PULLED_CONDITION) ?? {};
    if (status) record.imagePull = { status: status === 'True' ? status : 'False', reason, message };
  }

  /** Call before the pod is planned. */
  step(): void {
    const { pod, terminating } = this.host;
    const isActive = !terminating && this.services.isInSite?.() === true;
    const changed = isActive ? changedContainers(pod, this.record) : [];
    const request = isActive ? imageRequestOf(pod) : undefined;
    const wanted = changed.length > 0 ? { images: pullableImages({ containers: changed }) } : request;
    if (!deepEqual(wanted, this.#job?.wanted)) this.#begin(wanted);
    const job = this.#job;
    if (job?.reason === 'WaitingForSlot' && pod.metadata.annotations?.[SLOT_ANNOTATION]) void this.#pull(job);
    if (!job) this.record.imagePull = undefined;
    this.record.awaitingImage = job?.reason === 'Pulled' ? undefined : changed.map(({ name }) => name);
  }

  /** A download that has begun runs to its end, but its outcome is ignored. */
  stop(): void {
    this.#job?.retry?.cancel();
    this.#job = undefined;
  }

  #begin(wanted: Wanted | undefined): void {
    this.stop();
    if (!wanted) return;
    this.#job = { wanted, missing: [], backOff: new BackOff(agentLimits.backOffMs, RETRY_MAX_MS) };
    void this.#check(this.#job);
  }

  /** Images that the node has already need no slot. */
  async #check(job: Job): Promise<void> {
    const [services, pod] = this.#pullerOf(job);
    const { images } = job.wanted;
    const needed = await Promise.all(images.map((image) => needsPull(services, pod, image).catch(() => true)));
    job.missing = images.filter((_, i) => needed[i]);
    if (job.missing.length === 0) this.#report(job, 'Pulled', pulledMessage(images));
    else this.#report(job, 'WaitingForSlot', `Waiting for a slot to pull ${imageList(job.missing)}`);
  }

  async #pull(job: Job): Promise<void> {
    const [services, pod] = this.#pullerOf(job);
    this.#report(job, 'Pulling', `Pulling ${imageList(job.missing)}`);
    for (const image of job.missing) {
      try {
        await ensureImage(services, pod, { name: '', ...image }, new RestartBackOff());
      } catch (error) {
        return this.#fail(job, `Failed to pull image "${image.image}": ${(error as Error).message}`);
      }
      if (job !== this.#job) return;
      job.missing = job.missing.slice(1);
    }
    this.#report(job, 'Pulled', pulledMessage(job.wanted.images));
  }

  /** A failed pull gives up its slot, and each retry waits for another. */
  #fail(job: Job, message: string): void {
    if (job !== this.#job) return;
    this.#report(job, 'PullFailed', message);
    job.retry = this.services.clock.after(job.backOff.next(), () =>
      this.#report(job, 'WaitingForSlot', `Waiting for a slot to retry. ${message}`),
    );
  }

  #report(job: Job, reason: PullReason, message: string): void {
    if (job !== this.#job) return;
    job.reason = reason;
    this.record.imagePull = { status: reason === 'Pulled' ? 'True' : 'False', reason, message };
    this.host.wake();
  }

  /** Returns the services and the pod with which to pull. Events are about the whole pod. */
  #pullerOf({ wanted: { secrets } }: Job): [ImageServices, Pod] {
    const { services } = this;
    const { pod } = this.host;
    const event: PodServices['event'] = (about, type, reason, message) => services.event(about, type, reason, message);
    if (!secrets) return [{ ...services, event }, pod];
    const config = { secret: async (namespace: string, name: string) => services.readPullSecret?.(namespace, name) };
    const spec = { ...pod.spec, imagePullSecrets: secrets.map((name) => ({ name })) };
    return [
      { ...services, event, config },
      { ...pod, spec },
    ];
  }
}

/** Returns the ready containers that run another image than their spec names. */
function changedContainers({ spec }: Pod, { containers, killDecisions, probes }: PodObservation): Container[] {
  return [...(spec.initContainers ?? []).filter(isSidecar), ...spec.containers].filter(
    ({ name, image, imagePullPolicy }) => {
      const current = containers.get(name)?.current;
      if (current?.state !== 'running' || killDecisions.get(name)?.id === current.id) return false;
      const isChanged = (current.labels[runtimeLabels.image] ?? image) !== image;
      return isChanged && imagePullPolicy !== 'Never' && probes.started(name) && probes.ready(name);
    },
  );
}
