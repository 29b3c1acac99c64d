/** Summarizes members and Placements for `troupe federation status`, the dashboard, problems and metrics. Pure. */
import { isStopIgnored } from '../../migrations/readers/schemas/federation/ignored-stop.js';
import { keyOf } from '../meta/object.js';
import {
  type ClusterProfile,
  conditionOf,
  isFenced,
  isHeld,
  NAME_LABEL,
  UNSUPPORTED_VERSION,
} from './cluster-profile.js';
import { capacityIn, type MemberCapacity } from './member-capacity.js';
import type { PendingObject, Placement } from './placement.js';
import { MANAGED_LABEL, type Work } from './work.js';
import { unmanagedIn } from './unmanaged-object.js';

export const MEMBER_STATES = ['Ready', 'Joining', 'Unreachable', 'NoAPI', 'Held'] as const;

export interface MemberReport {
  readonly name: string;
  readonly state: (typeof MEMBER_STATES)[number];
  readonly isFenced: boolean;
  readonly since: string;
  readonly version: string | undefined;
  readonly capacity: MemberCapacity | undefined;
  readonly labels: Readonly<Record<string, string>>;
}

/** Members supply some of the text. */
export interface MemberProblem {
  readonly cause: string;
  readonly advice: string;
  /** The arguments of the `troupe federation` command that the advice ends with. */
  readonly command?: readonly string[];
}

export function memberStateOf(profile: ClusterProfile): MemberReport['state'] {
  const health = conditionOf(profile, 'ControlPlaneHealthy')?.status;
  if (health === 'True') return isHeld(profile) ? 'Held' : 'Ready';
  return health === undefined ? 'Joining' : health === 'False' ? 'NoAPI' : 'Unreachable';
}

export function memberReportOf(profile: ClusterProfile): MemberReport {
  const { name, creationTimestamp, labels: all = {} } = profile.metadata;
  const { [NAME_LABEL]: _, 'x-k8s.io/cluster-manager': __, ...labels } = all;
  const state = memberStateOf(profile);
  const condition = conditionOf(profile, state === 'Held' ? 'Synced' : 'ControlPlaneHealthy');
  return {
    name,
    state,
    isFenced: isFenced(profile),
    since: condition?.lastTransitionTime ?? creationTimestamp,
    version: profile.status?.version?.kubernetes,
    capacity: capacityIn(profile.status),
    labels,
  };
}

/** Why the member takes no changes. While there is such a problem, the statuses of its Works are outdated. */
export function memberProblemOf(profile: ClusterProfile): MemberProblem | undefined {
  const message = conditionOf(profile, 'ControlPlaneHealthy')?.message ?? '';
  switch (memberStateOf(profile)) {
    case 'Unreachable':
      return { cause: message || 'The agent is silent.', advice: 'Check that it runs and can reach the hub.' };
    case 'NoAPI':
      return {
        cause: `The agent cannot use the member's API: ${message.replace(/\.$/, '')}.`,
        advice: "Check the member's control plane and the agent's permissions.",
      };
    case 'Held':
      return heldProblemOf(profile);
    default:
      return undefined;
  }
}

function heldProblemOf(profile: ClusterProfile): MemberProblem {
  const synced = conditionOf(profile, 'Synced');
  if (synced?.reason === UNSUPPORTED_VERSION)
    return { cause: synced.message ?? '', advice: 'Upgrade Troupe in the member. It keeps its workloads meanwhile.' };
  return {
    cause: `The hub has lost changes that the member runs (Works: ${profile.status?.differingWorks?.join(', ')}).`,
    advice: "Apply them again, or overwrite them with the hub's version.",
    command: ['resume', profile.metadata.name],
  };
}

export function unmanagedProblemOf({ status }: ClusterProfile): MemberProblem | undefined {
  const objects = unmanagedIn(status).map(({ object }) => object);
  if (objects.length === 0) return undefined;
  return {
    cause: `The member has objects from the hub that no longer get updates: ${objects.join(', ')}.`,
    advice: `Apply them at the hub again, delete them in the member, or remove their label ${MANAGED_LABEL} there to keep them.`,
  };
}

export interface WorkReport {
  /** `Kind namespace/name` of the first manifest. */
  readonly object: string;
  readonly state: 'Applied' | 'Pending' | 'Deleting' | 'Failed';
  /** Why it has failed. */
  readonly message: string | undefined;
}

const STILL_RUNNING =
  'it keeps running, because the agent is too old to stop it and keep its claims; upgrade the member';

export function workReportOf(work: Work): WorkReport {
  const { metadata, spec, status } = work;
  const isCurrent = status?.observedGeneration === metadata.generation;
  const condition = isCurrent ? conditionOf(work, spec.tombstone ? 'Deleted' : 'Applied') : undefined;
  const failure = condition?.status === 'True' ? '' : condition?.message;
  const [manifest, message] = [spec.workload.manifests[0], isStopIgnored(spec, condition) ? STILL_RUNNING : failure];
  const progress = spec.tombstone ? 'Deleting' : condition?.status === 'True' ? 'Applied' : 'Pending';
  return {
    object: manifest ? `${manifest.kind} ${keyOf(manifest.metadata.namespace, manifest.metadata.name)}` : metadata.name,
    state: message ? 'Failed' : progress,
    message: message || undefined,
  };
}

/** The condition of a workload that runs in members or sites. While it is False, its reason is the first problem. */
export const PROPAGATED = 'Propagated';

/** The condition of a StatefulSet or DaemonSet at the hub. Its time is that of the last progress. */
export const ROLLED_OUT = 'RolledOut';

/**
 * The condition of a workload whose pods run in members. It is False while any replica is missing there, and Unknown
 * while a member that should run its own copy is silent.
 */
export const REPLICAS_AVAILABLE = 'ReplicasAvailable';
export const shortfallReasons = { all: 'NoneAvailable', rejected: 'FailedCreate', some: 'SomeUnavailable' } as const;

export const isHalt = ({ reason }: { readonly reason?: string | undefined }): boolean => reason === 'RolloutHalted';

export const isRejection = ({ reason }: { readonly reason: string }): boolean =>
  reason === 'ApplyFailed' || reason === 'InvalidOverride';

/** Whether the reason needs action. An unreachable member is reported by itself. */
export const isFailure = ({ reason = '' }: { readonly reason?: string | undefined }): boolean =>
  !['', 'Progressing', 'ClustersUnreachable'].includes(reason);

export const pendingOf = ({ status }: Placement): readonly PendingObject[] => status?.pending ?? [];

export function placementStateOf(placement: Placement): 'Ready' | 'Progressing' | 'Halted' | 'Failing' | 'NoClusters' {
  const [ready, pending] = [conditionOf(placement, 'Ready'), pendingOf(placement)];
  if (pending.some(isHalt)) return 'Halted';
  if (ready?.reason === 'NoClusters') return 'NoClusters';
  if (pending.some(isFailure)) return 'Failing';
  const isCurrent = placement.status?.observedGeneration === placement.metadata.generation;
  return isCurrent && ready?.status === 'True' ? 'Ready' : 'Progressing';
}

const RETRY_NOTE = ' is retrying after an error: ';

/** Continues a description of progress. */
export const formatRetryNote = (member: string, error: string): string => `; ${member}${RETRY_NOTE}${error}`;

export function withoutRetryNote(progress: string): string {
  const at = progress.indexOf(RETRY_NOTE);
  return at < 0 ? progress : progress.slice(0, progress.lastIndexOf('; ', at));
}
