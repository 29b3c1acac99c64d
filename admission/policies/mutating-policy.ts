/** Evaluates one MutatingAdmissionPolicy against one object. */
import type { IMutatingAdmissionPolicySpec } from '../../schemas/api/admissionregistration-v1.js';
import type { Compiled } from '../../schemas/kinds/admission/admission-expression.js';
import { compileMutation, mutationText } from '../../schemas/kinds/admission/mutation-expression.js';
import { compileVariables, type PolicyVariables } from '../../schemas/kinds/admission/policy-variables.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { areConditionsMet, compileConditions, type MatchConditions } from '../matching/match-conditions.js';
import { Evaluation, type CelVariables } from '../matching/evaluation.js';
import { MutationError, applyConfiguration, applyJsonPatchMutation } from './mutated-object.js';
import type { ObjectForm } from './object-form.js';

export type MutatingPolicy = KubeObject & { readonly spec: IMutatingAdmissionPolicySpec };

/** The CEL cost budget of one mutation. */
const COST_MAX = 10_000_000;

interface Mutation {
  readonly text: string;
  readonly compiled: Compiled;
  readonly isPatch: boolean;
}

interface CompiledPolicy {
  readonly variables: PolicyVariables;
  readonly conditions: MatchConditions;
  readonly mutations: readonly Mutation[];
}

const ready = new WeakMap<MutatingPolicy, CompiledPolicy>();

function compiledPolicy(policy: MutatingPolicy): CompiledPolicy {
  let compiled = ready.get(policy);
  if (!compiled) ready.set(policy, (compiled = compile(policy.spec)));
  return compiled;
}

function compile({
  variables: named,
  paramKind,
  matchConditions,
  mutations = [],
}: IMutatingAdmissionPolicySpec): CompiledPolicy {
  const variables = compileVariables(named, paramKind !== undefined);
  return {
    variables,
    conditions: compileConditions(matchConditions, variables),
    mutations: mutations.map((mutation) => ({
      text: mutationText(mutation),
      compiled: compileMutation(mutation, variables),
      isPatch: mutation.patchType === 'JSONPatch',
    })),
  };
}

/** Whether the policy's match conditions are met. Throws what `areConditionsMet` throws. */
export const matchesConditions = (policy: MutatingPolicy, facts: CelVariables): boolean =>
  areConditionsMet(compiledPolicy(policy).conditions, facts);

/** Each mutation sees the result of the previous ones. A failed mutation changes nothing. */
export function applyMutations(
  policy: MutatingPolicy,
  object: KubeObject,
  facts: CelVariables,
  form: ObjectForm,
): { readonly result: KubeObject; readonly failures: readonly string[] } {
  const { mutations, variables } = compiledPolicy(policy);
  const failures: string[] = [];
  let result = object;
  for (const mutation of mutations) {
    try {
      result = form.mutated(result, (shown) =>
        applyMutation(mutation, shown, { ...facts, object: shown }, variables, form),
      );
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      failures.push(error.message);
    }
  }
  return { result, failures };
}

function applyMutation(
  { compiled, text, isPatch }: Mutation,
  object: KubeObject,
  facts: CelVariables,
  variables: PolicyVariables,
  { schema }: ObjectForm,
): KubeObject {
  if ('error' in compiled) throw new MutationError(compiled.error);
  const answer = new Evaluation(facts, variables, COST_MAX).evaluate(compiled, text);
  if ('error' in answer) throw new MutationError(answer.error);
  return isPatch ? applyJsonPatchMutation(object, answer.value) : applyConfiguration(object, answer.value, schema);
}
