/** Compiles a profile's settings into filter and score functions, cached per process. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { isExtendedResource } from '../../../schemas/kinds/resource-names.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { checkCapacity } from '../filters/fit.js';
import { matchesTerm } from '../../../schemas/meta/node-terms.js';
import { checkRequiredNodeAffinity } from '../filters/node-affinity.js';
import { checkAgentVersion } from '../filters/outdated-agent.js';
import { checkDeclaredFeatures } from '../filters/node-declared-features.js';
import { checkCordon } from '../filters/node-unschedulable.js';
import { checkTaints } from '../filters/taint-toleration.js';
import { unresolvable, type NodeUse, type FilterFailure } from '../filters/filter-failure.js';
import { type Scorer, scorerOf } from '../scores/score.js';
import { defaultProfile } from './default-profile.js';

export interface CompiledProfile extends Scorer {
  readonly settings: SchedulerProfile;
  /** Runs the filters that do not depend on other pods: cordon, taints, node affinity and declared features. */
  checkEligibility(node: NodeFacts, request: PodRequest): FilterFailure | undefined;
  /** Runs the filters that depend on the node's usage: host ports and resources. */
  checkCapacity(node: NodeFacts, use: NodeUse, request: PodRequest): FilterFailure | undefined;
  /** Runs both sets of filters. Returns undefined if the pod fits. */
  checkFit(node: NodeFacts, use: NodeUse, request: PodRequest): FilterFailure | undefined;
}

type EligibilityFilter = CompiledProfile['checkEligibility'];

const COMPILED_MAX = 256;
const compiled = new Map<string, CompiledProfile>();

/** Returns a cached result for equal settings. */
export function compiledProfile(settings: SchedulerProfile): CompiledProfile {
  const key = JSON.stringify(settings);
  let profile = compiled.get(key);
  if (!profile) {
    if (compiled.size >= COMPILED_MAX) compiled.clear();
    compiled.set(key, (profile = compile(settings)));
  }
  return profile;
}

const NOT_ENFORCED = unresolvable("node(s) didn't match scheduler-enforced node affinity");

function compile(settings: SchedulerProfile): CompiledProfile {
  const eligibility = compileEligibility(settings);
  const filtered = compileIgnoredResources(settings);
  return {
    settings,
    ...scorerOf(settings),
    checkEligibility: eligibility,
    checkCapacity: (node, use, request) => checkCapacity(node, use, filtered(request)),
    checkFit: (node, use, request) => eligibility(node, request) ?? checkCapacity(node, use, filtered(request)),
  };
}

function compileEligibility({ filters, addedAffinity }: SchedulerProfile): EligibilityFilter {
  const [cordon, taints, affinity, features] = [
    'NodeUnschedulable',
    'TaintToleration',
    'NodeAffinity',
    'NodeDeclaredFeatures',
  ].map((name) => filters.includes(name));
  const enforced = affinity ? addedAffinity?.requiredTerms : undefined;
  return (node, request) => {
    const failure =
      checkAgentVersion(node) || (cordon && checkCordon(node, request)) || (taints && checkTaints(node, request));
    if (failure) return failure;
    if (enforced && !enforced.some((term) => matchesTerm(term, node))) return NOT_ENFORCED;
    return (
      (affinity && checkRequiredNodeAffinity(node, request)) ||
      (features && checkDeclaredFeatures(node, request)) ||
      undefined
    );
  };
}

/** Returns a function that strips the profile's ignored extended resources from a request. */
function compileIgnoredResources({
  ignoredResources,
  ignoredResourceGroups,
}: SchedulerProfile): (request: PodRequest) => PodRequest {
  if (ignoredResources.length + ignoredResourceGroups.length === 0) return (request) => request;
  const isIgnored = (name: string) =>
    isExtendedResource(name) &&
    (ignoredResources.includes(name) || ignoredResourceGroups.includes(name.slice(0, name.indexOf('/'))));
  const cache = new WeakMap<PodRequest, PodRequest>();
  return (request) => {
    let filtered = cache.get(request);
    if (!filtered) {
      const others = Object.entries(request.others).filter(([name]) => !isIgnored(name));
      cache.set(request, (filtered = { ...request, others: Object.fromEntries(others) }));
    }
    return filtered;
  };
}

export const compiledDefault: CompiledProfile = compiledProfile(defaultProfile);
