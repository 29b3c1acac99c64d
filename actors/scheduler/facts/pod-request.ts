/** Derives what a pod requires of a node. Requests are interned: equivalent pods share one object. */
import { TextCache } from '../../../schemas/meta/text-cache.js';
import type { Container, Pod, PodSpec } from '../../../schemas/meta/object.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { hostPortsOf, podRequests } from '../../../schemas/kinds/pod/pod-requests.js';
import type { NodeTerm, PodRequest } from '../../../schemas/messages/auction.js';
import { mountedDisks } from './mounted-disks.js';
import { topologyConstraintsOf } from './topology-constraints.js';
import { requiredFeatures } from './required-features.js';
import { HEALING_FEATURE, isSpare } from '../../../schemas/kinds/pod/spares.js';
import { effectiveTolerations } from '../../../schemas/sites/reservation.js';

export const DEFAULT_SCHEDULER = 'default-scheduler';

/** Assumed in scoring for containers without requests, so that such pods still spread over nodes. */
const DEFAULT_SCORING_REQUESTS = { cpu: 100, memory: 200 * 1024 * 1024 };
const CLASSES_MAX = 4096;

type RequestFields = Omit<PodRequest, 'class'>;

function nodeRules({
  nodeSelector,
  affinity,
}: PodSpec): Pick<PodRequest, 'nodeSelector' | 'requiredTerms' | 'preferredTerms'> {
  const rules = affinity?.nodeAffinity;
  const required = rules?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const preferred = rules?.preferredDuringSchedulingIgnoredDuringExecution;
  return {
    ...(nodeSelector ? { nodeSelector: nodeSelector as Record<string, string> } : {}),
    ...(required ? { requiredTerms: required as NodeTerm[] } : {}),
    ...(preferred?.length
      ? {
          preferredTerms: preferred.map(({ weight, preference }) => ({
            weight,
            term: (preference as NodeTerm | undefined) ?? {},
          })),
        }
      : {}),
  };
}

function imagesOf({ containers, initContainers = [] }: PodSpec): string[] {
  return [...initContainers, ...containers].flatMap(({ image }) => image ?? []);
}

const featuresOf = ({ metadata, spec }: Pod): readonly string[] =>
  isSpare(metadata) ? [...requiredFeatures(spec), HEALING_FEATURE] : requiredFeatures(spec);

function makeRequest(pod: Pod): RequestFields {
  const { spec } = pod;
  const { cpu = 0, memory = 0, ...others } = podRequests(spec);
  const scored = podRequests(spec, DEFAULT_SCORING_REQUESTS);
  const [claims, disks, features] = [claimsOf(pod), mountedDisks(spec), featuresOf(pod)];
  return {
    profile: spec.schedulerName ?? DEFAULT_SCHEDULER,
    cpuMillis: cpu,
    memoryBytes: memory,
    others,
    scoredCpuMillis: scored['cpu'] ?? 0,
    scoredMemoryBytes: scored['memory'] ?? 0,
    ...nodeRules(spec),
    // Bound and pending pods share a request, so it must not depend on the node.
    tolerations: effectiveTolerations({ ...spec, nodeName: undefined }),
    hostPorts: hostPortsOf(spec),
    images: imagesOf(spec),
    ...(features.length > 0 ? { features } : {}),
    ...(claims.length > 0 ? { claims } : {}),
    ...(disks.length > 0 ? { disks } : {}),
    ...topologyConstraintsOf(pod),
  };
}

const known = new TextCache<PodRequest>(CLASSES_MAX);

const schedulingFields = ({ resources, ports, restartPolicy, image }: Container) => [
  resources?.requests,
  ports,
  restartPolicy,
  image,
];

/**
 * Keyed by the spec, which all versions of a bound pod share, so status updates cost nothing. Values must not reference
 * the pod: minor garbage collections treat WeakMap values as live, so every pod would survive until a full collection.
 */
const cacheBySpec = new WeakMap<PodSpec, PodRequest>();

/**
 * A one-entry cache for unbound pods. Several views project the same pod in a row, and never again afterwards, because
 * binding gives it a new spec.
 */
let last: { readonly pod: Pod; readonly request: PodRequest } | undefined;

/** Returns the same object for equivalent pods, until the cache fills and is cleared. */
export function podRequestOf(pod: Pod): PodRequest {
  const { spec } = pod;
  if (!spec.nodeName) {
    if (last?.pod !== pod) last = { pod, request: intern(pod) };
    return last.request;
  }
  let request = cacheBySpec.get(spec);
  if (request) return request;
  request = intern(pod);
  if (!request.self) cacheBySpec.set(spec, request); // With `self`, the request also depends on the pod's labels.
  return request;
}

function intern(pod: Pod): PodRequest {
  const { spec } = pod;
  const constraints = topologyConstraintsOf(pod);
  const key = JSON.stringify([
    spec.containers.map(schedulingFields),
    spec.initContainers?.map(schedulingFields),
    spec.resources?.requests,
    spec.overhead,
    spec.nodeSelector,
    spec.affinity?.nodeAffinity,
    spec.tolerations,
    spec.schedulerName,
    ...(constraints.self ? [constraints] : []),
    ...claimsOf(pod),
    ...mountedDisks(spec),
    ...featuresOf(pod),
  ]);
  let request = known.get(key);
  if (!request) {
    request = { class: key, ...makeRequest(pod) };
    known.set(key, request);
  }
  return request;
}
