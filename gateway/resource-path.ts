/** Parses resource paths such as `/apis/apps/v1/namespaces/default/deployments/web/scale`. */
export interface ResourcePath {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  readonly subresource: string | undefined;
  /** For proxies, the undecoded path after the subresource and its slash. Undefined if there is no such slash. */
  readonly rest: string | undefined;
  /** Whether the path has the deprecated `/watch/` prefix. */
  readonly watch: boolean;
}

function segmentsOf(path: string): string[] | undefined {
  const segments = path.split('/');
  if (segments.at(-1) === '') segments.pop();
  if (!path.includes('%')) return segments;
  try {
    return segments.map(decodeURIComponent);
  } catch {
    return undefined;
  }
}

/** Returns the path after the given number of segments, counting the empty first one. */
function restOf(path: string, segments: number): string | undefined {
  let slash = -1;
  for (let i = 0; i < segments; i++) {
    slash = path.indexOf('/', slash + 1);
    if (slash < 0) return undefined;
  }
  return path.slice(slash + 1);
}

/** Subresources of a namespace itself; everything else after `namespaces/<name>/` is a resource in it. */
const isNamespaceSubresource = (segment: string) => segment === 'status' || segment === 'finalize';

const CACHED_PATHS_MAX = 512;
const PATH_LENGTH_MAX = 200;

/** Caches parsed collection paths, which all creates and lists use. */
const collections = new Map<string, ResourcePath>();

/** Returns undefined for a non-resource path, such as discovery. */
export function parseResourcePath(path: string): ResourcePath | undefined {
  const known = collections.get(path) ?? inCollection(path);
  if (known) return known;
  const parsed = parse(path);
  if (parsed && parsed.name === undefined && path.length <= PATH_LENGTH_MAX && !path.endsWith('/')) {
    // The client controls the keys, so the cache must be bounded.
    if (collections.size >= CACHED_PATHS_MAX) collections.clear();
    collections.set(path, parsed);
  }
  return parsed;
}

/** Fast path: a path one segment below a cached collection names an object in it. */
function inCollection(path: string): ResourcePath | undefined {
  const slash = path.lastIndexOf('/');
  const collection = collections.get(path.slice(0, slash));
  const name = path.slice(slash + 1);
  return collection && name !== '' && !name.includes('%') ? { ...collection, name } : undefined;
}

function parse(path: string): ResourcePath | undefined {
  const isCore = path.startsWith('/api/');
  if (!isCore && !path.startsWith('/apis/')) return undefined;
  const segments = segmentsOf(path);
  if (!segments) return undefined;
  let at = isCore ? 2 : 3;
  const version = segments[at++];
  const watch = segments[at] === 'watch';
  if (watch) at++;
  let resource = segments[at++];
  if (!version || !resource) return undefined;
  let namespace: string | undefined;
  let name = segments[at++];
  if (resource === 'namespaces' && name !== undefined) {
    const next = segments[at];
    namespace = name;
    if (next !== undefined && !isNamespaceSubresource(next)) {
      resource = next;
      name = segments[at + 1];
      at += 2;
    } else {
      namespace = undefined;
    }
  }
  if (name === '' || namespace === '') return undefined;
  const subresource = segments[at++];
  const rest = subresource === undefined ? undefined : restOf(path, at);
  return { group: isCore ? '' : (segments[2] ?? ''), version, resource, namespace, name, subresource, rest, watch };
}
