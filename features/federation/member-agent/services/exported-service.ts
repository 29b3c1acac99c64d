/** Turns a ServiceExport, its Service and its EndpointSlices into what the member publishes. Pure. */
import { hash } from 'node:crypto';
import { AGENT_NAMESPACE } from '../../../../schemas/federation/membership.js';
import {
  type ExportedPort,
  type ExportedService,
  type ExportedSlice,
  IMPORT_LABEL,
  serviceLimits,
} from '../../../../schemas/multicluster/multicluster-service.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import { checkExport } from '../../../../schemas/messages/member-services-check.js';
import type { KubeObject, Service } from '../../../../schemas/meta/object.js';

/** Kubernetes' default. */
const AFFINITY_SECONDS = 10_800;

export type OwnExport =
  | { readonly service: ExportedService; readonly isTruncated: boolean }
  | { readonly service?: undefined; readonly reason: string; readonly message: string };

/** Omits ports without a number, which mean all ports. */
export const portsOf = (ports: readonly Partial<ExportedPort>[] | undefined): ExportedPort[] =>
  (ports ?? []).flatMap(({ name = '', protocol = 'TCP', port, appProtocol }) =>
    port ? [{ name, protocol, port, ...(appProtocol && { appProtocol }) }] : [],
  );

export const sliceIdOf = ({ metadata }: EndpointSlice): string => hash('sha256', metadata.name).slice(0, 8);

export const readyEndpointsOf = ({ endpoints }: EndpointSlice): ExportedSlice['endpoints'] =>
  (endpoints ?? []).flatMap(({ addresses: [address], conditions, hostname }) =>
    address && conditions?.ready !== false ? [{ address, ...(hostname && { hostname }) }] : [],
  );

function exportedSlicesOf(slices: readonly EndpointSlice[]): { slices: ExportedSlice[]; isTruncated: boolean } {
  const exported: ExportedSlice[] = [];
  let [room, isTruncated] = [serviceLimits.endpointsMax as number, false];
  for (const slice of slices) {
    const ready = readyEndpointsOf(slice).toSorted((a, b) => (a.address < b.address ? -1 : 1));
    const endpoints = ready.slice(0, exported.length < serviceLimits.slicesMax ? room : 0);
    isTruncated ||= endpoints.length < ready.length;
    room -= endpoints.length;
    if (endpoints.length > 0)
      exported.push({ id: sliceIdOf(slice), addressType: slice.addressType, ports: portsOf(slice.ports), endpoints });
  }
  return { slices: exported, isTruncated };
}

export function ownExportOf(
  { metadata, spec: wanted }: KubeObject,
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): OwnExport {
  const { namespace, name, creationTimestamp } = metadata;
  const spec = service?.spec;
  if (!spec) return { reason: 'NoService', message: `The Service ${name} does not exist.` };
  const reason = 'InvalidServiceType';
  if (spec.type === 'ExternalName') return { reason, message: 'An ExternalName Service cannot be exported.' };
  if (service.metadata.labels?.[IMPORT_LABEL] !== undefined || namespace === AGENT_NAMESPACE)
    return { reason, message: "A Service that the federation's agent has created cannot be exported." };
  const headless = spec.clusterIP === 'None' ? exportedSlicesOf(slices) : undefined;
  const affinitySeconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? AFFINITY_SECONDS;
  const unchecked = {
    namespace,
    name,
    createdAt: creationTimestamp,
    type: headless ? 'Headless' : 'ClusterSetIP',
    ports: portsOf(spec.ports),
    ipFamilies: spec.ipFamilies ?? ['IPv4'],
    affinitySeconds: spec.sessionAffinity === 'ClientIP' ? affinitySeconds : undefined,
    internalTrafficPolicy: spec.internalTrafficPolicy,
    trafficDistribution: spec.trafficDistribution,
    labels: wanted?.exportedLabels,
    annotations: wanted?.exportedAnnotations,
    slices: headless?.slices,
  };
  try {
    return {
      service: checkExport(unchecked, 'export') as ExportedService,
      isTruncated: headless?.isTruncated ?? false,
    };
  } catch (error) {
    return { reason: 'InvalidExport', message: (error as Error).message };
  }
}
