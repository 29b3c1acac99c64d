/**
 * Holds a process's admission plugins and caches which of them match each kind of write. A write that matches none
 * costs one lookup.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { AdmissionPlugIn, AdmissionRequest, Operation } from './plug-in.js';
import type { Originator } from './resource-client.js';

/** The plugins that match one kind of write, grouped by stage and in order. */
export interface Lookers {
  readonly change: readonly AdmissionPlugIn[];
  readonly complete: readonly AdmissionPlugIn[];
  readonly check: readonly AdmissionPlugIn[];
  readonly reserve: readonly AdmissionPlugIn[];
  /** Whether they include webhooks or policies. */
  readonly hasForeign: boolean;
}

export class Admission {
  #lookers = new WeakMap<KindDefinition, Map<string, Lookers | undefined>>();

  readonly #forSome: readonly AdmissionPlugIn[];
  /** The variants for particular originators, keyed by the names of the additional plugins. */
  readonly #others = new Map<string, Admission>();

  /** `plugIns` are in execution order. `included` are the originator-specific ones that this instance runs. */
  constructor(
    private readonly plugIns: readonly AdmissionPlugIn[],
    private readonly included: readonly AdmissionPlugIn[] = [],
  ) {
    this.#forSome = plugIns.filter((plugIn) => plugIn.isFor !== undefined);
    for (const plugIn of plugIns) plugIn.onChange?.(() => (this.#lookers = new WeakMap()));
  }

  /**
   * Returns the variant that includes the plugins specific to this originator. Usually there are none, so it is `this`.
   */
  of(originator: Originator): Admission {
    const isIncluded = (plugIn: AdmissionPlugIn) => plugIn.isFor!(originator);
    if (!this.#forSome.some(isIncluded)) return this;
    const included = this.#forSome.filter(isIncluded);
    const names = included.map(({ name }) => name).join();
    const other = this.#others.get(names) ?? new Admission(this.plugIns, included);
    this.#others.set(names, other);
    return other;
  }

  /** Returns undefined if no plugin matches. */
  lookersAt(definition: KindDefinition, operation: Operation, subresource: string): Lookers | undefined {
    let ofKind = this.#lookers.get(definition);
    if (!ofKind) this.#lookers.set(definition, (ofKind = new Map()));
    const write = subresource === '' ? operation : `${operation}/${subresource}`;
    if (!ofKind.has(write)) ofKind.set(write, this.#find(definition, operation, subresource));
    return ofKind.get(write);
  }

  #find(definition: KindDefinition, operation: Operation, subresource: string): Lookers | undefined {
    const looking = this.plugIns.filter(
      (plugIn) =>
        (!plugIn.isFor || this.included.includes(plugIn)) && plugIn.looksAt({ definition, operation, subresource }),
    );
    if (looking.length === 0) return undefined;
    return {
      change: looking.filter((plugIn) => plugIn.change !== undefined),
      complete: looking.filter((plugIn) => plugIn.complete !== undefined),
      check: looking.filter((plugIn) => plugIn.check !== undefined),
      reserve: looking.filter((plugIn) => plugIn.reserve !== undefined),
      hasForeign: looking.some(({ isForeign }) => isForeign),
    };
  }
}

/** Whether there are only mutating plugins, in which case the write needs no pipeline. */
export const areDoneAfterChange = ({ complete, check, reserve }: Lookers): boolean =>
  complete.length + check.length + reserve.length === 0;

/** Drops the `check` and `reserve` plugins that have nothing to do for this object. */
export function concerned(lookers: Lookers, request: AdmissionRequest): Lookers {
  const isConcerned = (plugIn: AdmissionPlugIn) => !plugIn.letsPass?.(request);
  return { ...lookers, check: lookers.check.filter(isConcerned), reserve: lookers.reserve.filter(isConcerned) };
}

type Answer = KubeObject | undefined;

interface Progress {
  /** Has the object as mutated so far. */
  readonly request: AdmissionRequest;
  readonly round: 1 | 2;
  readonly isAgain: boolean;
}

/**
 * Runs the mutating stage. Returns the request's own object if nothing changed. If a webhook or policy mutates it, all
 * plugins run a second time. Stays synchronous until a plugin returns a promise. Throws what plugins throw.
 */
export function changed({ change }: Lookers, request: AdmissionRequest): Answer | Promise<Answer> {
  return changedFrom(0, change, { request, round: 1, isAgain: false });
}

function changedFrom(first: number, plugIns: readonly AdmissionPlugIn[], before: Progress): Answer | Promise<Answer> {
  let progress = before;
  for (let i = first; i < plugIns.length; i++) {
    const plugIn = plugIns[i]!;
    const soFar = progress;
    const answer = plugIn.change!(soFar.request, soFar.round);
    if (answer instanceof Promise)
      return answer.then((object) => changedFrom(i + 1, plugIns, after(soFar, plugIn, object)));
    progress = after(soFar, plugIn, answer);
  }
  const { request, round, isAgain } = progress;
  return isAgain && round === 1 ? changedFrom(0, plugIns, { request, round: 2, isAgain: false }) : request.object;
}

function after(progress: Progress, { isForeign = false }: AdmissionPlugIn, object: Answer): Progress {
  const { request, round, isAgain } = progress;
  if (object === undefined || object === request.object) return progress;
  return { request: { ...request, object }, round, isAgain: isAgain || isForeign };
}

/** Runs the validating stage. Throws what plugins throw. */
export async function checked({ check }: Lookers, request: AdmissionRequest): Promise<void> {
  for (const plugIn of check) await plugIn.check!(request);
}
