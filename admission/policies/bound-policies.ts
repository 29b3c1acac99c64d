/** Tracks the admission policies that have at least one binding. */
import type {
  IMatchResources,
  IParamRef,
  IValidatingAdmissionPolicySpec,
} from 'kubernetes-models/admissionregistration.k8s.io/v1';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { type DerivedValue, watchObjects } from '../derived-value.js';
import { isExemptFromRules, findMatchingVersion } from '../matching/match-rules.js';
import type { WriteKind } from '../../runtime/writes/admission-plugin.js';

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

/** Policies never apply to authentication and authorization reviews. */
const REVIEWS: readonly string[] = ['authentication.k8s.io', 'authorization.k8s.io'];

export class BoundPolicies<P extends Policy, B extends Binding> {
  readonly #policies: DerivedValue<readonly P[]>;
  readonly #bindings: DerivedValue<readonly B[]>;
  /** Computed on demand and cleared on every change. */
  #bound: readonly BoundPolicy<P, B>[] | undefined;

  constructor(
    caches: ResourceCaches,
    private readonly kinds: KindCatalog,
    types: { readonly policies: string; readonly bindings: string },
  ) {
    this.#policies = watchObjects(caches, types.policies);
    this.#bindings = watchObjects(caches, types.bindings);
    this.onChange(() => {
      this.#bound = undefined;
    });
  }

  onChange(listener: () => void): void {
    this.#policies.onChange(listener);
    this.#bindings.onChange(listener);
  }

  /**
   * Whether any policy may match such a write. True while the policies are loading, so that the write waits for them.
   */
  mayMatch(write: WriteKind): boolean {
    const { definition } = write;
    const versions = this.kinds.versionsOf(definition.type);
    if (isExemptFromRules(definition, versions) || REVIEWS.includes(definition.group)) return false;
    const [policies, bindings] = [this.#policies.current, this.#bindings.current];
    if (!policies || !bindings) return true;
    return this.#joinBindings(policies, bindings).some(({ policy: { spec } }) => {
      const { resourceRules: rules, matchPolicy } = spec.matchConstraints ?? {};
      return findMatchingVersion({ rules, matchPolicy }, write, versions) !== undefined;
    });
  }

  async all(): Promise<readonly BoundPolicy<P, B>[]> {
    const [policies, bindings] = await Promise.all([this.#policies.load(), this.#bindings.load()]);
    return this.#joinBindings(policies, bindings);
  }

  #joinBindings(policies: readonly P[], bindings: readonly B[]): readonly BoundPolicy<P, B>[] {
    if (this.#bound) return this.#bound;
    const byPolicy = Map.groupBy(bindings, ({ spec }) => spec.policyName);
    this.#bound = policies.flatMap((policy) => {
      const own = byPolicy.get(policy.metadata.name);
      return own ? [{ policy, bindings: own }] : [];
    });
    return this.#bound;
  }
}
