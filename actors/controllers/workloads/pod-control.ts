/** Creates and deletes a workload's pods, and records the events for that. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { ControllerEvents } from '../../../runtime/reconcile/controller-events.js';
import { type KubeObject, keyOfObject, type ObjectKey } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import { isAlreadyExists, isNamespaceTerminating, messageOf, unlessGone } from '../write-errors.js';
import { derivedAskId, derivedName } from './derived-name.js';
import { type PodDraft, podOf } from './pod-draft.js';
import type { PodItem } from '../pod-view.js';
import { type PodEventMessages, defaultPodEventMessages } from './pod-event-messages.js';
import { slowStart } from './slow-start.js';

/** A create was answered from the record of earlier asks, but its pod has since been deleted. Use the next attempt. */
class SpentAttemptError extends Error {
  override readonly name = 'SpentAttemptError';
}

/**
 * The attempts that this process has used for one resourceVersion of an owner. A new process starts at 0 and finds the
 * same objects.
 */
interface Attempts {
  readonly uid: string;
  readonly revision: string;
  /** The next attempt number, by place. */
  readonly next: Map<string, number>;
}

/** A selector with only negative requirements also matches a pod without labels, which could not be found again. */
const hasLabels = ({ labels, template }: PodDraft): boolean =>
  Object.keys({ ...template.metadata?.labels, ...labels }).length > 0;

/**
 * The observation on which a plan is based. Another host may since have taken over and created the same pods, which the
 * view may already contain.
 */
export interface PodObservation {
  readonly owner: KubeObject;
  readonly pods: readonly PodItem[];
  /** The revision of the pod view at that time. */
  readonly revision: number;
}

interface Creation extends PodObservation {
  readonly attempts: Attempts;
  readonly taken: ReadonlySet<string>;
}

export class PodControl {
  readonly #attempts = new Map<ObjectKey, Attempts>();

  constructor(
    private readonly events: ControllerEvents,
    private readonly eventMessages: PodEventMessages = defaultPodEventMessages,
  ) {}

  forget(owner: ObjectKey): void {
    this.#attempts.delete(owner);
  }

  /** Returns the first error, or undefined if all pods were created or the namespace is terminating. */
  async create(client: ResourceClient, observation: PodObservation, drafts: readonly PodDraft[]): Promise<unknown> {
    const taken = new Set(observation.pods.map(({ name }) => name));
    const creation = { ...observation, attempts: this.#attemptsOf(observation.owner), taken };
    const { error } = await slowStart(drafts.length, (i) => this.#createOne(client, drafts[i]!, creation));
    return isNamespaceTerminating(error) ? undefined : error;
  }

  #attemptsOf(owner: KubeObject): Attempts {
    const key = keyOfObject(owner);
    const { uid, resourceVersion } = owner.metadata;
    let attempts = this.#attempts.get(key);
    if (attempts?.uid !== uid || attempts.revision !== resourceVersion) {
      attempts = { uid, revision: resourceVersion, next: new Map() };
      this.#attempts.set(key, attempts);
    }
    return attempts;
  }

  async #createOne(client: ResourceClient, draft: PodDraft, creation: Creation): Promise<void> {
    if (!hasLabels(draft)) throw new Error('unable to create pods, no labels');
    const { owner, revision: seen, attempts } = creation;
    const slot = draft.distinguisher ?? '';
    const { attempt, name } = nextAttempt(draft, creation);
    const askId = derivedAskId(owner.metadata, attempt, slot);
    try {
      const { stored } = await client.create('pods', podOf(owner, draft, name), { askId });
      const revision = decodeResourceVersion(stored.resourceVersion)?.revision ?? seen + 1;
      if (revision <= seen) throw new SpentAttemptError(`${name} was already created by an earlier attempt`);
      this.#recordEvent(owner, 'create', name);
    } catch (error) {
      if (error instanceof SpentAttemptError) throw error;
      // A rejected attempt may succeed later and is reused. One whose name is taken never will.
      if (!isAlreadyExists(error)) attempts.next.set(slot, Math.min(attempts.next.get(slot)!, attempt));
      if (!isNamespaceTerminating(error)) this.#recordEvent(owner, 'create', name, error);
      throw error;
    }
  }

  /** Returns the first error. A pod that is already gone is not an error. */
  async remove(client: ResourceClient, owner: KubeObject, pods: readonly PodItem[]): Promise<unknown> {
    const errors = await Promise.all(pods.map((pod) => this.#removeOne(client, owner, pod)));
    return errors.find((error) => error !== undefined);
  }

  async #removeOne(client: ResourceClient, owner: KubeObject, { key, name, uid }: PodItem): Promise<unknown> {
    try {
      if (await unlessGone(client.delete('pods', key, { preconditions: { uid } })))
        this.#recordEvent(owner, 'delete', name);
      return undefined;
    } catch (error) {
      this.#recordEvent(owner, 'delete', name, error);
      return error;
    }
  }

  #recordEvent(owner: KubeObject, verb: 'create' | 'delete', pod: string, error?: unknown): void {
    const { type, reason, message } = this.eventMessages(
      owner,
      verb,
      pod,
      error === undefined ? undefined : messageOf(error),
    );
    this.events.record(owner, type, reason, message);
  }
}

/** Consumes the next attempt whose name no observed pod has. An explicit name is used as it is. */
function nextAttempt({ distinguisher = '', name, prefix }: PodDraft, { owner, attempts: { next }, taken }: Creation) {
  const { metadata } = owner;
  let attempt = next.get(distinguisher) ?? 0;
  let chosen = name ?? derivedName(metadata, attempt, distinguisher, prefix);
  while (!name && taken.has(chosen)) chosen = derivedName(metadata, ++attempt, distinguisher, prefix);
  next.set(distinguisher, attempt + 1);
  return { attempt, name: chosen };
}
