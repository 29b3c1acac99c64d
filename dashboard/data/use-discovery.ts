/** The kinds that the server serves, including custom and aggregated ones. */
import { request } from '../api/request.js';
import { type Live, reload, useLive } from './live.js';
import { type Resource, typeOf } from './resource.js';
import { poll } from './use-json.js';

/** A kind in its group's preferred version. */
export interface Kind extends Resource {
  /** `pods` or `deployments.apps`. */
  readonly type: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly subresources: readonly string[];
}

interface DiscoveredResource {
  readonly resource: string;
  readonly responseKind?: { readonly kind: string };
  readonly scope: string;
  readonly singularResource?: string;
  readonly shortNames?: readonly string[];
  readonly verbs?: readonly string[];
  readonly subresources?: readonly { readonly subresource: string }[];
}

interface DiscoveredGroup {
  readonly metadata: { readonly name?: string };
  readonly versions: readonly { readonly version: string; readonly resources?: readonly DiscoveredResource[] }[];
}

const ACCEPT = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
const KEY = 'discovery';
/** The server answers with 304 while nothing has changed. */
const REFRESH_MS = 30_000;

function toKind(group: string, version: string, found: DiscoveredResource): Kind {
  const { resource: plural, shortNames = [], verbs = [], subresources = [] } = found;
  const kind = found.responseKind?.kind ?? plural;
  return {
    group,
    version,
    plural,
    type: typeOf({ group, plural }),
    apiVersion: group ? `${group}/${version}` : version,
    kind,
    singular: found.singularResource || kind.toLowerCase(),
    shortNames,
    namespaced: found.scope === 'Namespaced',
    verbs,
    subresources: subresources.map(({ subresource }) => subresource),
  };
}

async function discover(signal: AbortSignal): Promise<readonly Kind[]> {
  const lists = await Promise.all(
    ['/api', '/apis'].map((path) => request<{ items: DiscoveredGroup[] }>(path, { accept: ACCEPT, signal })),
  );
  const kinds = new Map<string, Kind>();
  for (const { metadata, versions } of lists.flatMap(({ items }) => items))
    for (const { version, resources = [] } of versions)
      for (const kind of resources.map((resource) => toKind(metadata.name ?? '', version, resource)))
        if (!kinds.has(kind.type)) kinds.set(kind.type, kind);
  return [...kinds.values()];
}

/** The array keeps its identity while nothing changes. */
export function useDiscovery(): Live<readonly Kind[]> {
  return useLive<readonly Kind[]>(KEY, (publisher) => {
    const load = async () => {
      const [kinds, known] = [await discover(publisher.signal), publisher.current()];
      return known && JSON.stringify(known) === JSON.stringify(kinds) ? known : kinds;
    };
    poll(publisher, load, REFRESH_MS);
  });
}

export const refreshDiscovery = (): void => reload((key) => key === KEY);

/** Resolves a name as kubectl does: `deployments.apps`, `deployments`, `Deployment` or `deploy`. */
export function findKind(kinds: readonly Kind[], name: string): Kind | undefined {
  const wanted = name.toLowerCase();
  const namesOf = ({ plural, singular, kind, shortNames }: Kind) => [
    plural,
    singular,
    kind.toLowerCase(),
    ...shortNames,
  ];
  return (
    kinds.find(({ type }) => type === wanted) ??
    kinds.find((kind) => namesOf(kind).some((known) => known === wanted || `${known}.${kind.group}` === wanted))
  );
}

/** Finds the kind of an object or of a reference to one. */
export function kindOfObject(kinds: readonly Kind[], object: { apiVersion?: string; kind: string }): Kind | undefined {
  const group = object.apiVersion?.split('/').at(-2) ?? '';
  return kinds.find(({ kind, ...rest }) => kind === object.kind && (!object.apiVersion || rest.group === group));
}

/** `data` is undefined if the server has no such kind. */
export function useKind(name: string | undefined): Live<Kind> {
  const { data, ...rest } = useDiscovery();
  return { ...rest, data: data && name ? findKind(data, name) : undefined };
}
