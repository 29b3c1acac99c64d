/** Determines where a pod serves its metrics, from the annotations that Prometheus setups use. Pure. */
import type { Pod } from '../../schemas/meta/object.js';

export interface MetricsEndpoint {
  readonly scheme: 'http' | 'https';
  readonly port: number;
  readonly path: string;
}

/** Throws an Error that says what to change. */
export function metricsEndpointOf({ metadata, spec }: Pod): MetricsEndpoint {
  const annotation = (name: string) => metadata.annotations?.[`prometheus.io/${name}`] || undefined;
  const [scheme, path, given] = [annotation('scheme') ?? 'http', annotation('path') ?? '/metrics', annotation('port')];
  if (scheme !== 'http' && scheme !== 'https')
    throw new Error('the annotation prometheus.io/scheme must be http or https');
  if (!/^[!-~]+$/.test(path)) throw new Error('the annotation prometheus.io/path is not a URL path');
  const ports = [...spec.containers, ...(spec.initContainers ?? [])]
    .flatMap((container) => container.ports ?? [])
    .filter(({ protocol = 'TCP' }) => protocol === 'TCP');
  const usual = ports.find(({ name }) => name?.includes('metrics')) ?? (ports.length === 1 ? ports[0] : undefined);
  const named = given === undefined ? usual : ports.find(({ name }) => name === given);
  const port = named?.containerPort ?? (/^\d{1,5}$/.test(given ?? '') ? Number(given) : 0);
  if (port < 1 || port > 65_535) throw new Error('set the annotation prometheus.io/port to the port of its metrics');
  return { scheme, port, path: path.startsWith('/') ? path : `/${path}` };
}
