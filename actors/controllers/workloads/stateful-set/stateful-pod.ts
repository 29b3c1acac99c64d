/** The view and drafts of a StatefulSet's pods. Each has an ordinal and a stable name derived from it. Pure. */
import { COPY_OF_ANNOTATION } from '../../../../schemas/federation/site-copies.js';
import type { KubeObject, Pod, PodTemplateSpec, StatefulSet } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import type { PodDraft } from '../pod-draft.js';
import { type PodItem, podsViewOf } from '../../pod-view.js';
import type { PodEventMessages } from '../pod-event-messages.js';
import { claimNamesOf } from './stateful-claims.js';

export interface StatefulPod extends PodItem {
  /** The reason why the pod cannot start without intervention, or '' if none is known. */
  readonly startError: string;
  /** When its deletion grace period ends, or 0 if it is not terminating. */
  readonly deletionDeadlineMs: number;
  readonly finalizers: readonly string[];
}

/** A template and the name of its revision, which its pods carry as a label. */
export interface Version {
  readonly name: string;
  readonly template: PodTemplateSpec;
}

const REVISION = 'controller-revision-hash';
const NO_FINALIZERS: readonly string[] = [];
const HOPELESS = new Set([
  'CrashLoopBackOff',
  'ImagePullBackOff',
  'ErrImagePull',
  'InvalidImageName',
  'CreateContainerConfigError',
]);

export const statefulPodsView = podsViewOf('StatefulSet', (pod) => ({
  startError: startErrorOf(pod),
  deletionDeadlineMs: parseTime(pod.metadata.deletionTimestamp ?? '') || 0,
  finalizers: pod.metadata.finalizers ?? NO_FINALIZERS,
}));

export function startErrorOf({ status }: Pod): string {
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const waiting = containers.find(({ state }) => HOPELESS.has(state?.waiting?.reason ?? ''));
  const isHomeless = status?.conditions?.some(
    ({ type, reason }) => type === 'PodScheduled' && reason === 'Unschedulable',
  );
  return waiting?.state?.waiting?.reason ?? (isHomeless ? 'Unschedulable' : '');
}

export const revisionOf = ({ labels }: Pick<PodItem, 'labels'>): string | undefined => labels?.[REVISION];

/** Returns undefined if the name is not that of one of the set's pods. */
export function ordinalOf({ metadata }: KubeObject, pod: string): number | undefined {
  const digits = pod.startsWith(`${metadata.name}-`) ? pod.slice(metadata.name.length + 1) : '';
  return /^(0|[1-9]\d{0,9})$/.test(digits) ? Number(digits) : undefined;
}

const identityOf = (name: string, ordinal: number) => ({
  'statefulset.kubernetes.io/pod-name': name,
  'apps.kubernetes.io/pod-index': String(ordinal),
});

/** Returns the identity labels if the pod lacks any of them. */
export function lostIdentity({ name, labels }: PodItem, ordinal: number): Readonly<Record<string, string>> | undefined {
  const identity = identityOf(name, ordinal);
  return Object.entries(identity).every(([label, value]) => labels?.[label] === value) ? undefined : identity;
}

export function statefulDraft(set: StatefulSet, ordinal: number, { name: revision, template }: Version): PodDraft {
  const name = `${set.metadata.name}-${ordinal}`;
  const { serviceName, volumeClaimTemplates = [] } = set.spec;
  const { spec = { containers: [] } } = template;
  // In each site, the pods of a copy have the hostnames that the original's would have.
  const hostname = `${set.metadata.annotations?.[COPY_OF_ANNOTATION] ?? set.metadata.name}-${ordinal}`;
  const network = { hostname, ...(serviceName && { subdomain: serviceName }) };
  return {
    name,
    distinguisher: String(ordinal),
    template: { ...template, spec: { ...spec, ...network } },
    labels: { [REVISION]: revision, ...identityOf(name, ordinal) },
    ...(volumeClaimTemplates.length > 0 && { claims: claimNamesOf(set, ordinal) }),
  };
}

export const statefulPodEventMessages: PodEventMessages = ({ metadata }, does, pod, error) => {
  const verb = does === 'create' ? 'Create' : 'Delete';
  const what = `${verb} Pod ${pod} in StatefulSet ${metadata.name}`;
  return error === undefined
    ? { type: 'Normal', reason: `Successful${verb}`, message: `${what} successful` }
    : { type: 'Warning', reason: `Failed${verb}`, message: `${what} failed error: ${error}` };
};
