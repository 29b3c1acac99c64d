/**
 * Holds a process's admission plugins and caches which of them match each kind of write. A write that matches none
 * costs one lookup.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { AdmissionPlugin, AdmissionRequest, Operation } from './admission-plugin.js';
import type { Originator } from './resource-client.js';

/** The plugins that match one kind of write, grouped by stage and in order. */
export interface MatchingPlugins {
  readonly change: readonly AdmissionPlugin[];
  readonly complete: readonly AdmissionPlugin[];
  readonly check: readonly AdmissionPlugin[];
  readonly reserve: readonly AdmissionPlugin[];
  /** Whether they include webhooks or policies. */
  readonly hasForeign: boolean;
}

export class Admission {
  #matching = new WeakMap<KindDefinition, Map<string, MatchingPlugins | undefined>>();

  readonly #originatorSpecific: readonly AdmissionPlugin[];
  /** The variants for particular originators, keyed by the names of the additional plugins. */
  readonly #others = new Map<string, Admission>();

  /** `plugIns` are in execution order. `included` are the originator-specific ones that this instance runs. */
  constructor(
    private readonly plugIns: readonly AdmissionPlugin[],
    private readonly included: readonly AdmissionPlugin[] = [],
  ) {
    this.#originatorSpecific = plugIns.filter((plugIn) => plugIn.isFor !== undefined);
    for (const plugIn of plugIns) plugIn.onChange?.(() => (this.#matching = new WeakMap()));
  }

  /**
   * Returns the variant that includes the plugins specific to this originator. Usually there are none, so it is `this`.
   */
  of(originator: Originator): Admission {
    const isIncluded = (plugIn: AdmissionPlugin) => plugIn.isFor!(originator);
    if (!this.#originatorSpecific.some(isIncluded)) return this;
    const included = this.#originatorSpecific.filter(isIncluded);
    const names = included.map(({ name }) => name).join();
    const other = this.#others.get(names) ?? new Admission(this.plugIns, included);
    this.#others.set(names, other);
    return other;
  }

  /** Returns undefined if no plugin matches. */
  lookersAt(definition: KindDefinition, operation: Operation, subresource: string): MatchingPlugins | undefined {
    let ofKind = this.#matching.get(definition);
    if (!ofKind) this.#matching.set(definition, (ofKind = new Map()));
    const write = subresource === '' ? operation : `${operation}/${subresource}`;
    if (!ofKind.has(write)) ofKind.set(write, this.#find(definition, operation, subresource));
    return ofKind.get(write);
  }

  #find(definition: KindDefinition, operation: Operation, subresource: string): MatchingPlugins | undefined {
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
export const hasOnlyMutatingPlugins = ({ complete, check, reserve }: MatchingPlugins): boolean =>
  complete.length + check.length + reserve.length === 0;

/** Drops the `check` and `reserve` plugins that have nothing to do for this object. */
export function dropSkippablePlugins(lookers: MatchingPlugins, request: AdmissionRequest): MatchingPlugins {
  const isConcerned = (plugIn: AdmissionPlugin) => !plugIn.letsPass?.(request);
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
export function runMutatingStage({ change }: MatchingPlugins, request: AdmissionRequest): Answer | Promise<Answer> {
  return mutateFrom(0, change, { request, round: 1, isAgain: false });
}

function mutateFrom(first: number, plugIns: readonly AdmissionPlugin[], before: Progress): Answer | Promise<Answer> {
  let progress = before;
  for (let i = first; i < plugIns.length; i++) {
    const plugIn = plugIns[i]!;
    const soFar = progress;
    const answer = plugIn.change!(soFar.request, soFar.round);
    if (answer instanceof Promise)
      return answer.then((object) => mutateFrom(i + 1, plugIns, after(soFar, plugIn, object)));
    progress = after(soFar, plugIn, answer);
  }
  const { request, round, isAgain } = progress;
  return isAgain && round === 1 ? mutateFrom(0, plugIns, { request, round: 2, isAgain: false }) : request.object;
}

function after(progress: Progress, { isForeign = false }: AdmissionPlugin, object: Answer): Progress {
  const { request, round, isAgain } = progress;
  if (object === undefined || object === request.object) return progress;
  return { request: { ...request, object }, round, isAgain: isAgain || isForeign };
}

/** Runs the validating stage. Throws what plugins throw. */
export async function runValidatingStage({ check }: MatchingPlugins, request: AdmissionRequest): Promise<void> {
  for (const plugIn of check) await plugIn.check!(request);
}
