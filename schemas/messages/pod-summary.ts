/**
 * A summary is a pod without what only its node and API clients need, such as managed fields, environment variables,
 * probes and container states. It depends only on the stored pod, so the bus and the change log give the same one.
 * Hosts exchange summaries, so adding a field to them needs a new storage format.
 */
import { encodeCanonical, parseCanonical } from '../meta/canonical.js';
import type { Container, KubeObject, Pod, Volume } from '../meta/object.js';

type PodStatus = NonNullable<Pod['status']>;
type ContainerStatus = NonNullable<PodStatus['containerStatuses']>[number];

/** No stored pod ends like this, because pods keep no unknown fields. */
const SUMMARY_END = Buffer.from(',"summary":true}');
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

export function isSummary(bytes: Uint8Array): boolean {
  const start = bytes.length - SUMMARY_END.length;
  for (let i = SUMMARY_END.length - 1; i >= 0; i--) if (bytes[start + i] !== SUMMARY_END[i]) return false;
  return true;
}

/** Returns the canonical bytes of a pod's summary. `object` is the parsed form of `bytes`. Idempotent. */
export const encodeSummary = (bytes: Uint8Array, object?: KubeObject): Uint8Array =>
  isSummary(bytes) ? bytes : encodeCanonical(summarize(object ?? parseCanonical(bytes)));

/** Idempotent. A malformed pod keeps all its fields, so that only the views that cannot read it report it. */
export function summarize(pod: KubeObject): KubeObject {
  try {
    return summarizeValid(pod as Pod);
  } catch {
    return { ...pod, summary: true };
  }
}

function summarizeValid({ kind, apiVersion, metadata, spec, status }: Pod): KubeObject {
  return {
    kind,
    apiVersion,
    metadata: withoutLastApplied(metadata),
    spec: {
      ...spec,
      volumes: spec.volumes?.filter(affectsPlacement),
      containers: spec.containers.map(summarizeContainer),
      initContainers: spec.initContainers?.map(summarizeContainer),
      ephemeralContainers: undefined,
    },
    status: status && {
      ...status,
      containerStatuses: status.containerStatuses?.map(summarizeStatus),
      initContainerStatuses: status.initContainerStatuses?.map(summarizeStatus),
      ephemeralContainerStatuses: undefined,
    },
    summary: true,
  };
}

function withoutLastApplied(metadata: Pod['metadata']): Pod['metadata'] {
  if (metadata.annotations?.[LAST_APPLIED] === undefined) return metadata;
  const annotations = Object.entries(metadata.annotations).filter(([name]) => name !== LAST_APPLIED);
  return { ...metadata, annotations: Object.fromEntries(annotations) };
}

/** Only some agents can project certificates. */
const affectsPlacement = ({ configMap, secret, emptyDir, downwardAPI, projected }: Volume): boolean =>
  projected
    ? (projected.sources ?? []).some((source) => source.clusterTrustBundle ?? source.podCertificate)
    : !(configMap ?? secret ?? emptyDir ?? downwardAPI);

function summarizeContainer({
  name,
  image,
  ports,
  resources,
  restartPolicy,
  restartPolicyRules,
}: Container): Container {
  return { name, image, ports, resources, restartPolicy, restartPolicyRules };
}

function summarizeStatus({
  name,
  restartCount,
  allocatedResources,
  resources,
}: ContainerStatus): Partial<ContainerStatus> {
  return { name, restartCount, allocatedResources, resources };
}
