/** Flattens Ingresses and HTTPRoutes to one row per host and path. Pure. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { ObjectRef } from '../../shell/details.js';

export interface RouteRow {
  readonly source: ObjectRef;
  readonly kind: 'Ingress' | 'HTTPRoute';
  /** Empty for any host. */
  readonly host: string;
  readonly path: string;
  readonly isTls: boolean;
  readonly backends: readonly string[];
}

interface IngressBackend {
  readonly service?: { readonly name: string; readonly port?: { readonly name?: string; readonly number?: number } };
  readonly resource?: { readonly name: string };
}

interface IngressSpec {
  readonly defaultBackend?: IngressBackend;
  readonly tls?: readonly { readonly hosts?: readonly string[] }[];
  readonly rules?: readonly {
    readonly host?: string;
    readonly http?: { readonly paths: readonly { readonly path?: string; readonly backend: IngressBackend }[] };
  }[];
}

interface HttpRouteSpec {
  readonly hostnames?: readonly string[];
  readonly rules?: readonly {
    readonly matches?: readonly { readonly path?: { readonly value?: string } }[];
    readonly backendRefs?: readonly { readonly name: string; readonly port?: number }[];
  }[];
}

const backendText = ({ service, resource }: IngressBackend): string =>
  service ? `${service.name}:${service.port?.number ?? service.port?.name}` : (resource?.name ?? '');

export function ingressRows({ metadata: { namespace, name }, spec }: KubeObject): RouteRow[] {
  const { rules = [], tls = [], defaultBackend } = (spec ?? {}) as IngressSpec;
  const row = (host: string, path: string, backend: IngressBackend): RouteRow => ({
    source: { resource: 'ingresses.networking.k8s.io', namespace, name },
    kind: 'Ingress',
    host,
    path,
    isTls: tls.some(({ hosts = [] }) => hosts.includes(host)),
    backends: [backendText(backend)],
  });
  const rows = rules.flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path = '/', backend }) => row(host, path, backend)),
  );
  return defaultBackend ? [...rows, row('', '', defaultBackend)] : rows;
}

export function httpRouteRows({ metadata: { namespace, name }, spec }: KubeObject): RouteRow[] {
  const { hostnames = [], rules = [] } = (spec ?? {}) as HttpRouteSpec;
  const source = { resource: 'httproutes.gateway.networking.k8s.io', namespace, name };
  return (hostnames.length > 0 ? hostnames : ['']).flatMap((host) =>
    rules.flatMap(({ matches = [{}], backendRefs = [] }) => {
      const backends = backendRefs.map((ref) => (ref.port ? `${ref.name}:${ref.port}` : ref.name));
      return matches.map(
        ({ path }): RouteRow => ({ source, kind: 'HTTPRoute', host, path: path?.value ?? '/', isTls: false, backends }),
      );
    }),
  );
}

/** A URL that the route's host and path would match, unless the path is a regular expression. */
export const exampleUrl = ({ isTls, host, path }: RouteRow): string =>
  `${isTls ? 'https' : 'http'}://${host.replace('*', 'www') || 'localhost'}${path || '/'}`;
