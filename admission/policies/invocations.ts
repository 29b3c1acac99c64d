/** Determines the combinations of policy, binding and parameters that apply to a write. */
import type { IMatchResources } from '../../schemas/api/admissionregistration-v1.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Turn } from '../../runtime/process/turn.js';
import { findMatchingVersion } from '../matching/match-rules.js';
import { matchesSelectors, type Selectors } from '../matching/match-selectors.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { nameAndNamespaceOf } from '../matching/write-names.js';
import type { Binding, BoundPolicy, Policy } from './bound-policies.js';
import type { CelVariableDependencies } from '../matching/cel-variables.js';
import { ConfigurationError, paramDefinition, parametersOf } from './parameters.js';
import { contain, type Contained } from '../../runtime/containment/containment.js';

/** One evaluation of a policy. */
export interface Invocation<P, B> {
  readonly policy: P;
  readonly binding: B;
  /** The version that the policy's rules matched. */
  readonly version: KindDefinition;
  readonly params: KubeObject | undefined;
}

/** A misconfigured policy or binding. Not reported if the failure policy is Ignore. */
export interface Misconfiguration<P, B> {
  readonly policy: P;
  readonly binding?: B;
  readonly message: string;
}

export interface PolicyDependencies extends CelVariableDependencies, Contained {
  readonly turn: Turn;
  readonly kinds: KindCatalog;
}

export async function invocationsOf<P extends Policy, B extends Binding>(
  request: AdmissionRequest,
  all: readonly BoundPolicy<P, B>[],
  deps: PolicyDependencies,
): Promise<{
  readonly invocations: readonly Invocation<P, B>[];
  readonly misconfigurations: readonly Misconfiguration<P, B>[];
}> {
  const invocations: Invocation<P, B>[] = [];
  const misconfigurations: Misconfiguration<P, B>[] = [];
  const attempt = async (policy: P, binding: B | undefined, act: () => Promise<void>) => {
    try {
      await act();
    } catch (error) {
      if (!(error instanceof ConfigurationError)) throw error;
      if (policy.spec.failurePolicy === 'Ignore') return;
      const message = `failed to configure ${binding ? 'binding' : 'policy'}: ${error.message}`;
      misconfigurations.push({ policy, ...(binding && { binding }), message });
    }
  };
  const { namespace } = nameAndNamespaceOf(request);
  for (const { policy, bindings } of all) {
    const { matchConstraints, paramKind } = policy.spec;
    const version = await matchedVersion(request, matchConstraints, deps);
    if (!version) continue;
    await attempt(policy, undefined, async () => {
      const definition = paramKind && paramDefinition(paramKind, deps.kinds);
      for (const binding of bindings) {
        const { matchResources, paramRef } = binding.spec;
        if (!(await matchedVersion(request, matchResources, deps))) continue;
        await attempt(policy, binding, async () => {
          const objects = await parametersOf(definition, paramRef, namespace, deps.lookup);
          invocations.push(...objects.map((params) => ({ policy, binding, version, params })));
        });
      }
    });
  }
  return { invocations, misconfigurations };
}

/** Returns undefined if the write does not match. Absent criteria match everything. */
async function matchedVersion(
  request: AdmissionRequest,
  match: IMatchResources | undefined,
  { lookup, kinds }: PolicyDependencies,
): Promise<KindDefinition | undefined> {
  const { definition } = request;
  if (!match) return definition;
  const { matchPolicy, resourceRules: rules, excludeResourceRules } = match;
  const versions = kinds.versionsOf(definition.type);
  const name = nameAndNamespaceOf(request).name ?? '';
  if (findMatchingVersion({ rules: excludeResourceRules, matchPolicy }, request, versions, name)) return undefined;
  const version = rules?.length ? findMatchingVersion({ rules, matchPolicy }, request, versions, name) : definition;
  return version && (await matchesSelectors(match as Selectors, request, lookup)) ? version : undefined;
}

/**
 * A policy that is set aside refuses the write, whatever its failure policy. It is set aside for one namespace at a
 * time, because the written object may be the cause.
 */
export function containPolicy<T>(
  deps: Contained,
  request: AdmissionRequest,
  { kind, metadata: { name } }: Policy,
  evaluate: () => Promise<T>,
): Promise<T> {
  const { namespace } = nameAndNamespaceOf(request);
  const key = `${kind} ${name} for ${namespace ? `namespace ${namespace}` : 'cluster-scoped objects'}`;
  const types = [`${kind.slice(0, -1).toLowerCase()}ies.admissionregistration.k8s.io`];
  return contain(deps, { component: 'admission', key, types, objectKey: name, group: `${kind} ${name}` }, evaluate);
}
