/** The OpenAPI paths of the discovery endpoints. */
import {
  meta,
  type Operation,
  operationId,
  type PathItem,
  rootOf,
  type ServedKind,
  tagOf,
} from '../../schemas/openapi/paths/operation.js';

const json = ['application/json'];

/** Each path ends in a slash, as in Kubernetes' documents. The server also accepts it without. */
export function discoveryPaths(kinds: readonly ServedKind[]): PathItem[] {
  const groups = [...new Set(kinds.map(({ group }) => group))].filter((group) => group !== '');
  const versions = [...new Map(kinds.map((kind) => [rootOf(kind), kind])).entries()];
  return [
    read('/api/', 'getCoreAPIVersions', tagOf(''), 'get available API versions', `${meta}.APIVersions`),
    read('/apis/', 'getAPIVersions', 'apis', 'get available API versions', `${meta}.APIGroupList`),
    ...groups.map((group) =>
      read(`/apis/${group}/`, groupId(group), tagOf(group), 'get information of a group', `${meta}.APIGroup`),
    ),
    ...versions.map(([root, kind]) =>
      read(
        `${root}/`,
        operationId('get', kind, 'APIResources'),
        tagOf(kind.group, kind.version),
        'get available resources',
        `${meta}.APIResourceList`,
      ),
    ),
    read(
      '/version/',
      'getCodeVersion',
      'version',
      'get the version information for this server',
      'io.k8s.apimachinery.pkg.version.Info',
    ),
    readAs('application/json', {
      path: '/.well-known/openid-configuration/',
      id: 'getServiceAccountIssuerOpenIDConfiguration',
      tag: 'WellKnown',
      description: 'get the OpenID Connect discovery document of the service account issuer',
    }),
    readAs('application/jwk-set+json', {
      path: '/openid/v1/jwks/',
      id: 'getServiceAccountIssuerOpenIDKeyset',
      tag: 'openid',
      description: 'get the public keys that verify service account tokens (JSON Web Key Set)',
    }),
  ];
}

const groupId = (group: string) => operationId('get', { group, version: '' }, 'APIGroup');

function read(path: string, id: string, tag: string, description: string, answer: string): PathItem {
  const types = { consumes: json, produces: json };
  return { path, operations: [{ method: 'get', id, tag, description, parameters: [], ...types, answer }] };
}

interface Named extends Pick<Operation, 'id' | 'tag' | 'description'> {
  readonly path: string;
}

/** For an endpoint whose response is defined by another standard and has no schema here. */
function readAs(type: string, { path, ...named }: Named): PathItem {
  return { path, operations: [{ method: 'get', ...named, parameters: [], consumes: [], produces: [type] }] };
}
