/** Names a resource of the API, and builds its paths. */

export interface Resource {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
}

const core = (plural: string): Resource => ({ group: '', version: 'v1', plural });
const v1 = (group: string, plural: string): Resource => ({ group, version: 'v1', plural });

/** The built-in resources that screens use without discovery. */
export const resources = {
  pods: core('pods'),
  nodes: core('nodes'),
  events: core('events'),
  services: core('services'),
  namespaces: core('namespaces'),
  configMaps: core('configmaps'),
  secrets: core('secrets'),
  claims: core('persistentvolumeclaims'),
  deployments: v1('apps', 'deployments'),
  replicaSets: v1('apps', 'replicasets'),
  statefulSets: v1('apps', 'statefulsets'),
  daemonSets: v1('apps', 'daemonsets'),
  jobs: v1('batch', 'jobs'),
  cronJobs: v1('batch', 'cronjobs'),
  ingresses: v1('networking.k8s.io', 'ingresses'),
} as const;

/** `pods` or `deployments.apps`, as kubectl accepts it. */
export const typeOf = ({ group, plural }: Pick<Resource, 'group' | 'plural'>): string =>
  group ? `${plural}.${group}` : plural;

/** The path of a collection, an object or a subresource. */
export function resourcePath(resource: Resource, namespace?: string, name?: string, subresource?: string): string {
  const { group, version, plural } = resource;
  const prefix = group ? ['apis', group, version] : ['api', version];
  const segments = [...prefix, ...(namespace ? ['namespaces', namespace] : []), plural, name, subresource];
  return segments.map((segment) => (segment ? `/${encodeURIComponent(segment)}` : '')).join('');
}
