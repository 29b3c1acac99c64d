/** Converts an APIResourceList, which every API server provides, to the format of aggregated discovery. */

interface ListedResource {
  readonly name: string;
  readonly singularName?: string;
  readonly namespaced?: boolean;
  readonly group?: string;
  readonly version?: string;
  readonly kind?: string;
  readonly verbs?: readonly string[];
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
}

/** An APIResourceList. */
export interface ListedVersion {
  readonly groupVersion: string;
  readonly resources?: readonly ListedResource[];
}

export interface DiscoveredResource {
  readonly resource: string;
  readonly [field: string]: unknown;
}

export function discoveredResources({ groupVersion, resources = [] }: ListedVersion): readonly DiscoveredResource[] {
  const [ownGroup, ownVersion] = groupVersion.split('/');
  const kindOf = ({ group, version, kind = '' }: ListedResource) => {
    return { group: group || ownGroup, version: version || ownVersion, kind };
  };
  const found = new Map<string, DiscoveredResource & { readonly subresources: object[] }>();
  const parentOf = (name: string, listed: ListedResource) => {
    // Metrics APIs list subresources without their parent resource.
    const resource = found.get(name) ?? { resource: name, responseKind: {}, scope: scopeOf(listed), subresources: [] };
    found.set(name, resource);
    return resource;
  };
  for (const listed of resources.toSorted((a, b) => Number(a.name.includes('/')) - Number(b.name.includes('/')))) {
    const { name, verbs = [], singularName = '', shortNames = [], categories = [] } = listed;
    const [parent = '', ...rest] = name.split('/');
    const subresource = rest.join('/');
    if (subresource) parentOf(parent, listed).subresources.push({ subresource, responseKind: kindOf(listed), verbs });
    else
      found.set(name, {
        resource: name,
        responseKind: kindOf(listed),
        scope: scopeOf(listed),
        singularResource: singularName,
        verbs,
        ...(shortNames.length > 0 ? { shortNames } : {}),
        ...(categories.length > 0 ? { categories } : {}),
        subresources: [],
      });
  }
  return [...found.values()].map(({ subresources, ...resource }) =>
    subresources.length > 0 ? { ...resource, subresources } : resource,
  );
}

const scopeOf = ({ namespaced }: ListedResource): string => (namespaced ? 'Namespaced' : 'Cluster');
