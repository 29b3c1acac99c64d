/** Builds the spare of a pod. Pure. */
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import { cloneJson } from '../../../../schemas/meta/clone.js';
import { controllerOf, type Pod, type PodSpec, type Volume } from '../../../../schemas/meta/object.js';
import { SITE_LABEL, type Site } from '../../../../schemas/sites/site.js';
import { PRIMARY_ANNOTATION, type Primary, SPARE_LABEL } from '../../../../schemas/kinds/pod/spares.js';
import { probeSecondsOf } from './probe-delay.js';
import { staysWhenUnreachable } from '../sites/replaceable.js';
import { REQUEST_ANNOTATION, SLOT_ANNOTATION } from '../../../../schemas/sites/image-pulls.js';

/** The lowest there is, so that a spare's reservation never keeps a rollout or an autoscaler waiting. */
const SPARE_PRIORITY = -(2 ** 31);
/** With its suffix, the name must fit into a hostname. */
const PREFIX_LENGTH_MAX = 51;

function isStateless({ containers, initContainers = [] }: PodSpec, volume: Volume): boolean {
  if (volume.configMap ?? volume.secret ?? volume.projected ?? volume.downwardAPI ?? volume.emptyDir) return true;
  const mounts = [...containers, ...initContainers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  return volume.hostPath !== undefined && mounts.every(({ name, readOnly }) => name !== volume.name || readOnly);
}

/** Returns why a second copy of the pod would be unsafe or useless, if so. */
export function findSpecRefusal(spec: PodSpec): string | undefined {
  const stateful = spec.volumes?.find((volume) => !isStateless(spec, volume));
  if (stateful) return `its volume ${stateful.name} cannot move`;
  if (spec.hostNetwork) return 'it uses hostNetwork';
  if (spec.resourceClaims?.length) return 'it uses a ResourceClaim';
  if (spec.readinessGates?.length) return 'its readiness gates need the control plane';
  return staysWhenUnreachable(spec.tolerations) ? 'it tolerates an unreachable node without a time limit' : undefined;
}

function affinityAwayFrom(node: string, original: PodSpec['affinity'] = {}): PodSpec['affinity'] {
  const { nodeAffinity = {}, podAffinity, podAntiAffinity } = cloneJson(original);
  const required = (nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution ??= { nodeSelectorTerms: [{}] });
  for (const term of required.nodeSelectorTerms)
    term.matchFields = [...(term.matchFields ?? []), { key: 'metadata.name', operator: 'NotIn', values: [node] }];
  // The values of the primary's label keys are already in the selectors.
  const requiredOf = (affinity: typeof podAffinity): typeof podAffinity => ({
    requiredDuringSchedulingIgnoredDuringExecution: affinity?.requiredDuringSchedulingIgnoredDuringExecution?.map(
      ({ matchLabelKeys: _same, mismatchLabelKeys: _other, ...term }) => term,
    ),
  });
  return {
    nodeAffinity,
    ...(podAffinity && { podAffinity: requiredOf(podAffinity) }),
    ...(podAntiAffinity && { podAntiAffinity: requiredOf(podAntiAffinity) }),
  };
}

/** Copies the admitted pod instead of its template, because webhooks that select by labels do not see the spare. */
export function spareDraft(pod: Pod, site: Site): Draft {
  const { name, namespace, uid, generation = 1, labels = {} } = pod.metadata;
  const { [REQUEST_ANNOTATION]: _, [SLOT_ANNOTATION]: __, ...annotations } = pod.metadata.annotations ?? {};
  const { nodeName: node = '', ...spec } = pod.spec;
  for (const field of [
    'ephemeralContainers',
    'topologySpreadConstraints',
    'priorityClassName',
    'schedulerName',
  ] as const)
    delete spec[field];
  const primary: Primary = {
    name,
    uid,
    generation,
    node,
    priority: spec.priority ?? 0,
    labels,
    owner: controllerOf(pod)!,
    probeSeconds: probeSecondsOf(pod.spec),
  };
  const { apiVersion, kind, metadata: owner } = site;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      namespace,
      generateName: `${name.slice(0, PREFIX_LENGTH_MAX).replace(/\.$/, '')}-spare-`,
      labels: { [SPARE_LABEL]: 'true', 'velero.io/exclude-from-backup': 'true' },
      annotations: { ...annotations, [PRIMARY_ANNOTATION]: JSON.stringify(primary) },
      ownerReferences: [{ apiVersion, kind, name: owner.name, uid: owner.uid, controller: true }],
    },
    spec: {
      ...spec,
      nodeSelector: { ...spec.nodeSelector, [SITE_LABEL]: owner.name },
      affinity: affinityAwayFrom(node, spec.affinity),
      priority: SPARE_PRIORITY,
      preemptionPolicy: 'Never',
    },
  };
}
