/**
 * Checks that two pods with the same ordinal or Job index never have containers at the same time, based on what the
 * nodes run.
 */
import type { PodIdentity, RuntimeEvent } from '../../node-agent/containers/container-runtime.js';
import { controllerOf, type Pod } from '../../schemas/meta/object.js';
import { indexOf } from './job-runs.js';
import type { World } from '../../simulator/world/world.js';

interface Running {
  readonly place: string;
  readonly pod: PodIdentity;
  readonly machine: string;
}

export class PodIdentityAudit {
  readonly #running = new Map<string, Running>();
  readonly #forced = new Set<string>();

  constructor(
    private readonly world: World,
    /** Returns the pod as currently stored. */
    private readonly stored: (key: string) => Pod | undefined,
  ) {}

  /** Records that the pod with this uid is about to be force-deleted, although it may still be running. */
  force(uid: string): void {
    this.#forced.add(uid);
  }

  /** Records that a machine was lost, with all its containers. */
  lost(machine: string): void {
    for (const [id, running] of this.#running) if (running.machine === machine) this.#running.delete(id);
  }

  seen(machine: string, { kind, id, pod }: RuntimeEvent): void {
    if (kind === 'exited' || kind === 'removed') this.#running.delete(id);
    if (kind !== 'started') return;
    const place = this.#placeOf(pod);
    // Such a pod may even start late, before its node learns of the deletion.
    if (place === undefined || this.#mayRunOn({ place, pod, machine })) return;
    for (const other of this.#running.values()) {
      if (other.place !== place || other.pod.uid === pod.uid || this.#mayRunOn(other)) continue;
      const what = `${pod.name} ${pod.uid} starts on ${machine} while ${other.pod.uid} runs on ${other.machine}`;
      this.world.broken('an ordinal or index has one running pod at a time', what);
    }
    this.#running.set(id, { place, pod, machine });
  }

  #storedAs({ namespace, name, uid }: PodIdentity): Pod | undefined {
    const pod = this.stored(`${namespace}/${name}`);
    return pod?.metadata.uid === uid ? pod : undefined;
  }

  #placeOf(identity: PodIdentity): string | undefined {
    if (/^db-\d+$/.test(identity.name)) return `${identity.namespace}/${identity.name}`;
    const pod = this.#storedAs(identity);
    const owner = pod && controllerOf(pod);
    return owner?.kind === 'Job' && indexOf(pod!) >= 0 ? `${owner.uid}/${indexOf(pod!)}` : undefined;
  }

  /**
   * Whether the pod may overlap with its replacement. A Job replaces a terminating pod unless it must wait for the pod
   * to fail; a StatefulSet never does.
   */
  #mayRunOn({ pod, place }: Running): boolean {
    if (this.#forced.has(pod.uid)) return true;
    const isOrdinal = place === `${pod.namespace}/${pod.name}`;
    return !isOrdinal && this.#storedAs(pod)?.metadata.deletionTimestamp !== undefined;
  }
}
