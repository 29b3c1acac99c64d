/** Maps the paths of the kubelet API to authorization attributes, as the kubelet does. */
import type { AccessAttributes } from '../access/authorizer.js';
import type { User } from '../access/user.js';

const VERBS: Readonly<Record<string, string>> = {
  POST: 'create',
  GET: 'get',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

/** Keyed by the first path segment. Permission for any one of the subresources is enough. */
const SUBRESOURCES: Readonly<Record<string, readonly string[]>> = {
  checkpoint: ['checkpoint'],
  configz: ['configz', 'proxy'],
  flagz: ['configz'],
  healthz: ['healthz', 'proxy'],
  logs: ['log'],
  metrics: ['metrics'],
  pods: ['pods', 'proxy'],
  runningpods: ['pods', 'proxy'],
  stats: ['stats'],
  statusz: ['statusz'],
};

/** All other paths, including exec and container logs, require `nodes/proxy`. */
const OTHERS = ['proxy'];

export function subresourcesOf(path: string): readonly string[] {
  const [, first = ''] = path.split('/', 2);
  return Object.hasOwn(SUBRESOURCES, first) ? SUBRESOURCES[first]! : OTHERS;
}

/** Whether a kubelet serves plain HTTP requests below this request target's first segment. */
export function isKubeletPath(target: string): boolean {
  const [, first = ''] = target.split(/[/?]/, 2);
  return Object.hasOwn(SUBRESOURCES, first) || first === 'containerLogs';
}

export const accessTo = (node: string, subresource: string, method: string, user: User): AccessAttributes => ({
  user,
  verb: VERBS[method] ?? '',
  group: '',
  version: 'v1',
  resource: 'nodes',
  subresource,
  namespace: undefined,
  name: node,
});
