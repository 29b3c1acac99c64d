/**
 * Holds a process's admission plugins and caches which of them match each kind of write. A write that matches none
 * costs one lookup.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { AdmissionPlugin, AdmissionRequest, Operation, PendingUpdate } from './admission-plugin.js';
import type { Originator } from './resource-client.js';

/** The plugins that match one kind of write, grouped by stage and in order. */
export interface MatchingPlugins {
  readonly all: readonly AdmissionPlugin[];
  readonly change: readonly AdmissionPlugin[];
  readonly complete: readonly AdmissionPlugin[];
  readonly check: readonly AdmissionPlugin[];
  readonly reserve: readonly AdmissionPlugin[];
  /** Whether they include webhooks or policies. */
  readonly hasExternal: boolean;
}

export class Admission {
  #matching = new WeakMap<KindDefinition, Map<string, MatchingPlugins | undefined>>();

  readonly #originatorSpecific: readonly AdmissionPlugin[];
  /** The variants for particular originators, keyed by the names of the additional plugins. */
  readonly #others = new Map<string, Admission>();

  /** `plugins` are in execution order. `included` are the originator-specific ones that this instance runs. */
  constructor(
    private readonly plugins: readonly AdmissionPlugin[],
    private readonly included: readonly AdmissionPlugin[] = [],
  ) {
    this.#originatorSpecific = plugins.filter((plugin) => plugin.isFor !== undefined);
    for (const plugin of plugins) plugin.onChange?.(() => (this.#matching = new WeakMap()));
  }

  /**
   * Returns the variant that includes the plugins specific to this originator. Usually there are none, so it is `this`.
   */
  forOriginator(originator: Originator): Admission {
    const isIncluded = (plugin: AdmissionPlugin) => plugin.isFor!(originator);
    if (!this.#originatorSpecific.some(isIncluded)) return this;
    const included = this.#originatorSpecific.filter(isIncluded);
    const names = included.map(({ name }) => name).join();
    const other = this.#others.get(names) ?? new Admission(this.plugins, included);
    this.#others.set(names, other);
    return other;
  }

  /** Returns undefined if no plugin matches. */
  pluginsFor(definition: KindDefinition, operation: Operation, subresource: string): MatchingPlugins | undefined {
    let ofKind = this.#matching.get(definition);
    if (!ofKind) this.#matching.set(definition, (ofKind = new Map()));
    const write = subresource === '' ? operation : `${operation}/${subresource}`;
    if (!ofKind.has(write)) ofKind.set(write, this.#find(definition, operation, subresource));
    return ofKind.get(write);
  }

  #find(definition: KindDefinition, operation: Operation, subresource: string): MatchingPlugins | undefined {
    const looking = this.plugins.filter(
      (plugin) =>
        (!plugin.isFor || this.included.includes(plugin)) && plugin.handles({ definition, operation, subresource }),
    );
    return looking.length > 0 ? groupByStage(looking) : undefined;
  }
}

const groupByStage = (all: readonly AdmissionPlugin[]): MatchingPlugins => ({
  all,
  change: all.filter((plugin) => plugin.change !== undefined),
  complete: all.filter((plugin) => plugin.complete !== undefined),
  check: all.filter((plugin) => plugin.check !== undefined),
  reserve: all.filter((plugin) => plugin.reserve !== undefined),
  hasExternal: all.some(({ isExternal }) => isExternal),
});

export const NO_PLUGINS: MatchingPlugins = groupByStage([]);

/** Either all plugins see an update or none, because a mutation by one may concern the others. */
export const isIgnoredByAll = ({ all }: MatchingPlugins, update: PendingUpdate): boolean =>
  all.every((plugin) => plugin.ignoresUpdate?.(update));

/** Whether there are only mutating plugins, in which case the write needs no pipeline. */
export const hasOnlyMutatingPlugins = ({ complete, check, reserve }: MatchingPlugins): boolean =>
  complete.length + check.length + reserve.length === 0;

/** Drops the `check` and `reserve` plugins that have nothing to do for this object. */
export function dropSkippablePlugins(matchingPlugins: MatchingPlugins, request: AdmissionRequest): MatchingPlugins {
  const isConcerned = (plugin: AdmissionPlugin) => !plugin.canSkip?.(request);
  return {
    ...matchingPlugins,
    check: matchingPlugins.check.filter(isConcerned),
    reserve: matchingPlugins.reserve.filter(isConcerned),
  };
}

type Answer = KubeObject | undefined;

interface Progress {
  /** Has the object as mutated so far. */
  readonly request: AdmissionRequest;
  readonly round: 1 | 2;
  readonly needsReinvocation: boolean;
}

/**
 * Runs the mutating stage. Returns the request's own object if nothing changed. If a webhook or policy mutates it, all
 * plugins run a second time. Stays synchronous until a plugin returns a promise. Throws what plugins throw.
 */
export function runMutatingStage({ change }: MatchingPlugins, request: AdmissionRequest): Answer | Promise<Answer> {
  return mutateFrom(0, change, { request, round: 1, needsReinvocation: false });
}

function mutateFrom(first: number, plugins: readonly AdmissionPlugin[], before: Progress): Answer | Promise<Answer> {
  let progress = before;
  for (let i = first; i < plugins.length; i++) {
    const plugin = plugins[i]!;
    const soFar = progress;
    const answer = plugin.change!(soFar.request, soFar.round);
    if (answer instanceof Promise)
      return answer.then((object) => mutateFrom(i + 1, plugins, advance(soFar, plugin, object)));
    progress = advance(soFar, plugin, answer);
  }
  const { request, round, needsReinvocation } = progress;
  return needsReinvocation && round === 1
    ? mutateFrom(0, plugins, { request, round: 2, needsReinvocation: false })
    : request.object;
}

function advance(progress: Progress, { isExternal = false }: AdmissionPlugin, object: Answer): Progress {
  const { request, round, needsReinvocation } = progress;
  if (object === undefined || object === request.object) return progress;
  return { request: { ...request, object }, round, needsReinvocation: needsReinvocation || isExternal };
}

/** Runs the validating stage. Throws what plugins throw. */
export async function runValidatingStage({ check }: MatchingPlugins, request: AdmissionRequest): Promise<void> {
  for (const plugin of check) await plugin.check!(request);
}
