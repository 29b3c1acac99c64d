/** Tracks the admission policies that have at least one binding. */
import type {
  IMatchResources,
  IParamRef,
  IValidatingAdmissionPolicySpec,
} from '../../schemas/api/admissionregistration-v1.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { type AdmissionObjects, admissionObjects, type StaticManifests } from '../admission-objects.js';
import { isExemptFromRules, findMatchingVersion } from '../matching/match-rules.js';
import { excludesNamespace, type Selectors } from '../matching/match-selectors.js';
import type { PendingUpdate, WriteKind } from '../../runtime/writes/admission-plugin.js';

/** The fields that validating and mutating policies share. */
export type Policy = KubeObject & {
  readonly spec: Pick<
    IValidatingAdmissionPolicySpec,
    'failurePolicy' | 'matchConditions' | 'matchConstraints' | 'paramKind' | 'variables'
  >;
};

export type Binding = KubeObject & {
  readonly spec: {
    readonly policyName: string;
    readonly paramRef?: IParamRef;
    readonly matchResources?: IMatchResources;
  };
};

export interface BoundPolicy<P, B> {
  readonly policy: P;
  readonly bindings: readonly B[];
}

function joinBindings<P extends Policy, B extends Binding>(policies: readonly P[], bindings: readonly B[]) {
  const byPolicy = Map.groupBy(bindings, ({ spec }) => spec.policyName);
  return policies.flatMap((policy): BoundPolicy<P, B>[] => {
    const own = byPolicy.get(policy.metadata.name);
    return own ? [{ policy, bindings: own }] : [];
  });
}

export class BoundPolicies<P extends Policy, B extends Binding> {
  readonly #policies: AdmissionObjects<P>;
  readonly #bindings: AdmissionObjects<B>;
  /** By the policies that apply. Computed on demand and cleared on every change. */
  readonly #bound = new Map<readonly P[], readonly BoundPolicy<P, B>[]>();

  constructor(
    private readonly caches: ResourceCaches,
    private readonly kinds: KindCatalog,
    types: { readonly policies: string; readonly bindings: string },
    manifests: StaticManifests | undefined,
  ) {
    this.#policies = admissionObjects(caches, types.policies, manifests);
    this.#bindings = admissionObjects(caches, types.bindings, manifests);
    this.onChange(() => this.#bound.clear());
  }

  onChange(listener: () => void): void {
    this.#policies.onChange(listener);
    this.#bindings.onChange(listener);
  }

  /**
   * Whether any policy may match such a write. True while the policies are loading, so that the write waits for them.
   */
  mayMatch(write: WriteKind): boolean {
    return this.#matchRules(write)?.length !== 0;
  }

  /** Whether no policy selects the update's namespace. A policy whose `paramKind` is unknown denies, whatever is bound. */
  ignores(update: PendingUpdate): boolean {
    const excludes = (match: IMatchResources = {}) =>
      excludesNamespace(match as Selectors, update.namespace, this.caches);
    const isExcluded = ({ policy: { spec }, bindings }: BoundPolicy<P, B>): boolean =>
      excludes(spec.matchConstraints) ||
      (!spec.paramKind && bindings.every((binding) => excludes(binding.spec.matchResources)));
    return this.#matchRules(update)?.every(isExcluded) ?? false;
  }

  /** Returns undefined while the policies are loading. */
  #matchRules(write: WriteKind): readonly BoundPolicy<P, B>[] | undefined {
    const versions = this.kinds.versionsOf(write.definition.type);
    if (isExemptFromRules(write.definition, versions)) return [];
    const [policies, bindings] = [this.#policies.currentFor(write), this.#bindings.currentFor(write)];
    if (!policies || !bindings) return undefined;
    return this.#join(policies, bindings).filter(({ policy: { spec } }) => {
      const { resourceRules: rules, matchPolicy } = spec.matchConstraints ?? {};
      return findMatchingVersion({ rules, matchPolicy }, write, versions) !== undefined;
    });
  }

  async all(write: WriteKind): Promise<readonly BoundPolicy<P, B>[]> {
    const [policies, bindings] = await Promise.all([this.#policies.loadFor(write), this.#bindings.loadFor(write)]);
    return this.#join(policies, bindings);
  }

  #join(policies: readonly P[], bindings: readonly B[]): readonly BoundPolicy<P, B>[] {
    let bound = this.#bound.get(policies);
    if (!bound) this.#bound.set(policies, (bound = joinBindings(policies, bindings)));
    return bound;
  }
}
