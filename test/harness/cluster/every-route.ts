/**
 * Lists every route of the API, and those that Kubernetes' default roles allow to everyone. The list is derived from
 * the gateway's routing tables, from discovery, and from every path literal in the gateway's sources.
 */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { servedSubresources } from '../../../gateway/discovery/own-subresources.js';
import { hiddenKinds, kinds } from '../../../schemas/kind-registry.js';
import { ownRoot } from '../checkout.js';

export const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];

/** Readable by anonymous clients through the role `system:public-info-viewer`. */
const PUBLIC = ['/healthz', '/livez', '/readyz', '/version', '/version/'];
/** Readable by authenticated users through `system:discovery`, including non-resource paths below these. */
const DISCOVERY = ['/api', '/apis', '/openapi'];
/** What authenticated users may create through `system:basic-user`. */
const REVIEWS = [
  '/apis/authentication.k8s.io/v1/selfsubjectreviews',
  '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
  '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews',
];
/** Reports only the user's own permissions, and is authorized as a SelfSubjectRulesReview. */
const OWN_NAMESPACES = '/troupe/v1/namespaces';

export interface Route {
  readonly method: string;
  readonly path: string;
  /** Requests a protocol upgrade, as exec and WebSocket watches do. */
  readonly isUpgrade?: true;
  readonly isFor: 'anybody' | 'the authenticated' | 'those with rights';
}

interface Resource {
  /** `/apis/apps/v1` */
  readonly root: string;
  /** `deployments`, or `deployments/scale`. */
  readonly name: string;
  readonly namespaced: boolean;
}

/** Returns the response body for an administrator. */
type Read = (path: string) => Promise<any>;

/** Finds path literals in the sources below these directories, to catch routes that bypass the routing tables. */
export function findPathLiterals(...folders: readonly string[]): string[] {
  const files = folders.flatMap((folder) => globSync(path.join(ownRoot, folder, '**', '*.ts')));
  const found = files.flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/['`](\/[\w./-]*)['`]/g)]);
  return [...new Set(found.map(([, spelled]) => spelled!))];
}

function builtIn(): Resource[] {
  return [...kinds, ...hiddenKinds].flatMap((kind) => {
    const { group, version, plural, namespaced } = kind;
    const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
    const below = servedSubresources(kind).map(({ name }) => `${plural}/${name}`);
    return [plural, ...below].map((name) => ({ root, name, namespaced }));
  });
}

/** Includes custom resources and aggregated APIs. */
async function discovered(read: Read, paths: readonly string[]): Promise<Resource[]> {
  const roots = paths.filter((one) => /^\/(api|apis\/[^/]+)\/[^/]+$/.test(one));
  const lists = await Promise.all(roots.map(read));
  return roots.flatMap((root, i) => lists[i].resources.map((resource: object) => ({ ...resource, root })));
}

function routesOf({ root, name, namespaced }: Resource): Route[] {
  const [plural, subresource] = name.split('/');
  const place = `${namespaced ? 'namespaces/default/' : ''}${plural}`;
  const isReview = REVIEWS.includes(`${root}/${name}`);
  const route = (method: string, below: string): Route => ({
    method,
    path: `${root}/${below}`,
    isFor: isReview && method === 'POST' ? 'the authenticated' : 'those with rights',
  });
  const paths = subresource
    ? [`${place}/one/${subresource}`, `${place}/one/${subresource}/more`]
    : [place, `${plural}`, `watch/${place}`, `${place}/one`];
  const upgrades = subresource
    ? [route('GET', paths[0]!), route('POST', paths[0]!)]
    : [route('GET', `${place}?watch=true`)];
  return [
    ...paths.flatMap((below) => METHODS.map((method) => route(method, below))),
    ...upgrades.map((one) => ({ ...one, isUpgrade: true as const })),
  ];
}

function pathRoute(method: string, target: string): Route {
  const isResource = /^\/(api|apis\/[^/]+)\/[^/]+\/[^/]/.test(target);
  const isDiscovery = !isResource && DISCOVERY.some((root) => target === root || target.startsWith(`${root}/`));
  const isForUsers = isDiscovery || target === OWN_NAMESPACES;
  const readers = PUBLIC.includes(target) ? 'anybody' : isForUsers ? 'the authenticated' : 'those with rights';
  return { method, path: target, isFor: method === 'GET' ? readers : 'those with rights' };
}

export const titleOf = ({ method, path: target, isUpgrade }: Route): string =>
  `${method} ${target}${isUpgrade ? ' (upgrade)' : ''}`;

export async function everyRoute(read: Read): Promise<Route[]> {
  const { paths } = await read('/');
  const documents = Object.keys((await read('/openapi/v3')).paths).map((name) => `/openapi/v3/${name}`);
  const others = [
    ...paths,
    ...documents,
    ...findPathLiterals('gateway', 'features/*/api', 'features/dashboard/{server,windows}'),
    '/logs',
    '/debug/pprof',
    '/no/such/path',
  ];
  const all = [
    ...others.flatMap((target) => METHODS.map((method) => pathRoute(method, target))),
    ...[...builtIn(), ...(await discovered(read, paths))].flatMap(routesOf),
  ];
  return [...new Map(all.map((route) => [titleOf(route), route])).values()];
}

/** `text` is the response body. */
export type RouteProbe = (route: Route) => Promise<{ readonly status: number; readonly text: string }>;

const atOnce = 8;

/**
 * Returns the routes that respond incorrectly to a user without bindings, or to an anonymous client if `user` is
 * undefined. Errors unrelated to access control are ignored.
 */
export async function findWrongResponses(
  routes: readonly Route[],
  user: string | undefined,
  ask: RouteProbe,
): Promise<string[]> {
  const refusals = new Map([[403, new RegExp(`User \\W+${user ?? 'system:anonymous'}\\W+ cannot `)]]);
  if (user === undefined) refusals.set(401, /Unauthorized/);
  const wrong: string[] = [];
  const left = routes.values();
  const some = async () => {
    for (const route of left) {
      const { status, text } = await ask(route);
      const isOpen = route.isFor === 'anybody' || (route.isFor === 'the authenticated' && user !== undefined);
      const isRefused = refusals.has(status) && (route.method === 'HEAD' || refusals.get(status)!.test(text));
      if (isOpen ? status === 401 || status === 403 : !isRefused)
        wrong.push(`${titleOf(route)}: ${status} ${text.slice(0, 200)}`);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, some));
  return wrong.sort();
}
