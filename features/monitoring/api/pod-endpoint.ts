/** Reads where a pod serves metrics from its `prometheus.io` annotations. Pure. */
import type { Pod } from '../../../schemas/meta/object.js';

export interface PodEndpoint {
  readonly port: number;
  readonly path: string;
  readonly isTls: boolean;
}

export const SCRAPE_ANNOTATION = 'prometheus.io/scrape';

export const wantsScraping = ({ metadata, status }: Pod): boolean =>
  metadata.annotations?.[SCRAPE_ANNOTATION] === 'true' && status?.phase === 'Running';

/** Returns the endpoint, or why the annotations name none. */
export function podEndpointOf({ metadata: { annotations = {} }, spec }: Pod): PodEndpoint | string {
  const declared = [...spec.containers, ...(spec.initContainers ?? [])]
    .flatMap(({ ports }) => ports ?? [])
    .filter(({ protocol = 'TCP' }) => protocol === 'TCP');
  const wanted = annotations['prometheus.io/port'];
  const named = declared.find(({ name }) => name === (wanted ?? 'metrics')) ?? (wanted ? undefined : declared[0]);
  const port = named?.containerPort ?? (/^[1-9]\d{0,4}$/.test(wanted ?? '') ? Number(wanted) : 0);
  if (port === 0 || port > 65_535) return 'set prometheus.io/port to the number or name of a TCP port';
  // Annotations can be edited later, but the ports were admitted with the pod. Other ports belong to the node.
  if (spec.hostNetwork && !declared.some(({ containerPort }) => containerPort === port))
    return `a pod on the host network must declare port ${port} in a container`;
  const { 'prometheus.io/path': path = '/metrics', 'prometheus.io/scheme': scheme = 'http' } = annotations;
  if (!/^\/[!-~]{0,1000}$/.test(path)) return 'prometheus.io/path must begin with / and be printable ASCII';
  if (scheme !== 'http' && scheme !== 'https') return 'prometheus.io/scheme must be http or https';
  return { port, path, isTls: scheme === 'https' };
}
