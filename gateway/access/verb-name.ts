import type { ResourcePath } from '../resource-path.js';
import type { Query } from '../query.js';

export type VerbName = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete' | 'deletecollection';

/** Returns undefined if the method and path match no verb. */
export function verbName(method: string, path: ResourcePath, query: Query): VerbName | undefined {
  const isNamed = path.name !== undefined;
  switch (method) {
    case 'HEAD':
    case 'OPTIONS':
      return path.subresource === 'proxy' ? 'get' : undefined;
    case 'GET':
      if (path.watch) return 'watch';
      if (isNamed) return 'get';
      return query.boolean('watch') ? 'watch' : 'list';
    case 'POST':
      return isNamed && path.subresource === undefined ? undefined : 'create';
    case 'PUT':
      return isNamed ? 'update' : undefined;
    case 'PATCH':
      return isNamed ? 'patch' : undefined;
    case 'DELETE':
      return isNamed ? 'delete' : 'deletecollection';
    default:
      return undefined;
  }
}
