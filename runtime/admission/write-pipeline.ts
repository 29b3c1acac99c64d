/**
 * The way of a write that plug-ins look at, for every originator: change → complete and validate by the kind's rules → check → reserve → send → settle. What was seen is
 * also what is written: the object's actor is asked to write only if the object is still in the version that plug-ins saw; otherwise all of it is done again.
 */
import { type About, ConflictError, NotFoundError, StatusError } from '../../schemas/errors.js';
import { scaleOfKind } from '../../schemas/kinds/custom-scale.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { ask as limits } from '../../schemas/limits.js';
import type { Create, Delete, Evict, Allocation, Written } from '../../schemas/messages/resource.js';
import { managedFieldsIn } from '../../schemas/meta/canonical.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import { type KubeObject, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import type { SeenObject } from '../host/resource-host.js';
import { areDoneAfterChange, changed, checked, type Lookers } from './admission.js';
import { type Holds, withHolds } from './holds.js';
import type { AdmissionRequest } from './plug-in.js';
import { type Change, type Outcome, rehearsed, type Rules } from './rehearsal.js';
import type { ResourceClient } from './resource-client.js';
import { managersLeftIn, withManagers } from './shown-managers.js';

export type Removal =
  | { readonly method: 'delete'; readonly message: Delete }
  | { readonly method: 'evict'; readonly message: Evict };

export interface PipelineParts {
  readonly rules: Rules;
  /** Writes as the cluster itself, for what plug-ins reserve. */
  readonly cluster: () => ResourceClient;
  /** From a cache unless `isFresh`, which is a fenced read. */
  current(type: string, key: ObjectKey, isFresh: boolean): Promise<SeenObject | undefined>;
  send(type: string, key: ObjectKey, write: Change | Removal): Promise<Written>;
}

/** What all requests of one write have in common. */
export type WriteFacts = Pick<
  AdmissionRequest,
  | 'id'
  | 'definition'
  | 'key'
  | 'isUnnamed'
  | 'operation'
  | 'subresource'
  | 'originator'
  | 'dryRun'
  | 'options'
  | 'warnings'
>;

/** All methods throw StatusErrors. */
export class WritePipeline {
  constructor(private readonly parts: PipelineParts) {}

  /** The object has its name and has been through the first stage. */
  create(write: WriteFacts, lookers: Lookers, message: Create): Promise<Written> {
    return this.#finish(write, lookers, { method: 'create', message }, undefined);
  }

  update(write: WriteFacts, lookers: Lookers, change: Exclude<Change, { method: 'create' }>): Promise<Written> {
    return this.#seen(write, async (current) => {
      const next = lookers.change.length > 0 ? await this.#changed(write, lookers, change, current) : change;
      return this.#finish(write, lookers, next, current);
    });
  }

  remove(write: WriteFacts, lookers: Lookers, removal: Removal): Promise<Written> {
    return this.#seen(write, (current) =>
      withHolds(async (holds) => {
        const request = { ...write, oldObject: shownAs(write, lookers, current, current) };
        await changed(lookers, request); // As in Kubernetes, mutating plug-ins may refuse a deletion; there is nothing to change.
        await this.#complete(holds, lookers, request);
        await checked(lookers, request);
        await this.#reserve(holds, lookers, request);
        return holds.send(() => this.#send(write, removal, current));
      }),
    );
  }

  /** An error that rests on an old version of the object says nothing about the new one. */
  async #seen(write: WriteFacts, attempt: (current: SeenObject) => Promise<Written>): Promise<Written> {
    const { definition, key } = write;
    let current = await this.parts.current(definition.type, key, false);
    for (let tries = 1; ; tries++) {
      try {
        if (!current) throw new NotFoundError(aboutKey(definition, key));
        return await attempt(current);
      } catch (error) {
        if (!(error instanceof StatusError) || error.code >= 500 || tries >= limits.conflictTriesMax) throw error;
        const newest = await this.parts.current(definition.type, key, true);
        if (newest?.resourceVersion === current?.resourceVersion) throw error;
        current = newest;
      }
    }
  }

  /** First stage of an update: the change itself, or a replacement where a plug-in has changed what it leads to. */
  async #changed(write: WriteFacts, lookers: Lookers, change: Change, current: SeenObject): Promise<Change> {
    const draft = await rehearsed(this.parts.rules, change, { ...write, current }, true);
    const object = shownAs(write, lookers, draft, current);
    const admitted = await changed(lookers, { ...write, object, oldObject: shownAs(write, lookers, current, current) });
    if (!admitted || admitted === object || change.method === 'create') return change;
    const { dryRun, target, preconditions, fieldManager } = change.message;
    // What plug-ins add belongs to nobody, unless they say so in the list.
    const isShown = draft.managers !== undefined && showsManagers(write, lookers);
    const managers = isShown ? managersLeftIn(admitted, draft.managers) : draft.managers;
    return { method: 'replace', message: { object: admitted, target, preconditions, dryRun, fieldManager, managers } };
  }

  #finish(write: WriteFacts, lookers: Lookers, change: Change, current: SeenObject | undefined): Promise<Written> {
    if (areDoneAfterChange(lookers)) return this.#send(write, change, current);
    const { check, reserve } = lookers;
    const whole = wholly(change);
    return withHolds(async (holds) => {
      const oldObject = current && shownAs(write, lookers, current, current);
      const outcomeOf = async (next: Change): Promise<AdmissionRequest> => {
        const outcome = await rehearsed(this.parts.rules, givenAway(next), { ...write, current });
        return { ...write, object: shownAs(write, lookers, outcome, current), oldObject };
      };
      let request = await outcomeOf(whole);
      const settled = await this.#complete(holds, lookers, request);
      const next = settled ? withAllocation(whole, settled) : whole;
      if (check.length + reserve.length > 0) {
        if (settled) request = await outcomeOf(next);
        await checked(lookers, request);
        await this.#reserve(holds, lookers, request);
      }
      return holds.send(() => this.#send(write, next, current));
    });
  }

  async #complete(holds: Holds, { complete }: Lookers, request: AdmissionRequest): Promise<Allocation | undefined> {
    let settled: Allocation | undefined;
    for (const plugIn of complete)
      settled = (await holds.take(plugIn.complete!(request, this.parts.cluster()))) ?? settled;
    return settled;
  }

  async #reserve(holds: Holds, { reserve }: Lookers, request: AdmissionRequest): Promise<void> {
    for (const plugIn of reserve) await holds.take(plugIn.reserve!(request, this.parts.cluster()));
  }

  async #send(write: WriteFacts, sent: Change | Removal, current: SeenObject | undefined): Promise<Written> {
    const { definition, key } = write;
    const written = await this.parts.send(definition.type, key, current ? ofVersion(sent, current) : sent);
    // Its actor knows a newer state, for which something else must be settled.
    if (written.result === 'unsettled') throw new ConflictError(aboutKey(definition, key));
    return written;
  }
}

/** The cluster's own plug-ins don't need the list, so no write pays for it where they alone look. */
const showsManagers = ({ subresource }: WriteFacts, { hasForeign }: Lookers): boolean =>
  hasForeign && subresource !== 'scale';

/** An object as plug-ins see it, which for a subresource may be a kind of its own. `stored` has the list of managers where the object brings none. */
function shownAs(
  write: WriteFacts,
  lookers: Lookers,
  { object, managers }: Pick<Outcome, 'object'> & Partial<Outcome>,
  stored: SeenObject | undefined,
): KubeObject {
  if (write.subresource === 'scale') return scaleOfKind(object, write.definition);
  if (!showsManagers(write, lookers)) return object;
  return withManagers(object, managers ?? (stored ? managedFieldsIn(stored.bytes) : ''));
}

/** Rules of a creation work in place. */
const givenAway = (change: Change): Change =>
  change.method === 'create'
    ? { ...change, message: { ...change.message, object: cloneJson(change.message.object) } }
    : change;

/** Holds are settled by the object in the answer. */
const wholly = <C extends Change>(change: C): C => ({ ...change, message: { ...change.message, isBrief: false } });

const withAllocation = <C extends Change>(change: C, settled: Allocation): C => ({
  ...change,
  message: { ...change.message, settled },
});

/** A version that the client names itself stays: the actor refuses it where it is an older one. */
function ofVersion<W extends Change | Removal>(write: W, seen: SeenObject): W {
  if (write.method === 'create') return write;
  const { preconditions } = write.message;
  const resourceVersion = preconditions.resourceVersion || seen.resourceVersion;
  return { ...write, message: { ...write.message, preconditions: { ...preconditions, resourceVersion } } };
}

export function aboutKey({ group, plural }: KindDefinition, key: ObjectKey): About {
  return { group, resource: plural, name: splitKey(key).name };
}
