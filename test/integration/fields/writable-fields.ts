/** Derives what a team can write from the cluster's `edit` role and its OpenAPI documents. */
import type { ApiSession } from './api-session.js';

export interface Schema {
  readonly $ref?: string;
  readonly allOf?: readonly Schema[];
  readonly type?: string;
  readonly format?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
}

interface Operation {
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: Schema }>> };
  readonly 'x-kubernetes-group-version-kind': Readonly<Record<'group' | 'version' | 'kind', string>>;
}

interface Document {
  readonly paths: Readonly<Record<string, Partial<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

export type Rule = Readonly<Record<'apiGroups' | 'resources' | 'verbs', readonly string[]>>;

/** A resource or subresource in one version. */
export interface Target {
  /** `deployments.apps` */
  readonly type: string;
  readonly collection: string;
  readonly subresource: string | undefined;
  readonly method: string;
  readonly typeMeta: { readonly apiVersion: string; readonly kind: string };
}

export interface Field {
  readonly target: Target;
  /** Absent for the whole object. */
  readonly parent: Field | undefined;
  /** A property's name, 0 for a list's item, or `*` for a map's value. */
  readonly step: string | 0;
  /** `v1/pods.spec.containers.0.name` */
  readonly path: string;
  readonly schema: Schema;
  readonly children: Field[];
  /** Equal for all places of the same field, such as a container's name in a Pod and in a Job. */
  readonly identity: string;
}

export const TEAM = 'team';
/** The team's second namespace. Placements are valid only where workloads are copied to sites. */
export const SITES_TEAM = 'team-sites';
export const EDIT_ROLE = '/apis/rbac.authorization.k8s.io/v1/clusterroles/edit';
const WRITE_PATH = /^(\/(?:api|apis\/([^/]+))\/([^/]+)\/namespaces\/\{namespace\}\/(\w+))(?:\/\{name\}\/(\w+))?$/;

/** Returns one tree of fields for each target. */
export async function findWritable(admin: ApiSession): Promise<Field[]> {
  const { rules } = await admin.json<{ rules: Rule[] }>('GET', EDIT_ROLE);
  const has = (list: readonly string[], item: string) => list.includes(item) || list.includes('*');
  const roots: Field[] = [];
  for (const name of Object.keys((await admin.json<Document>('GET', '/openapi/v3')).paths)) {
    const document = await admin.json<Document>('GET', `/openapi/v3/${name}`);
    for (const [path, { post, put }] of Object.entries(document.paths)) {
      const [, collection, group = '', version, plural = '', subresource] = WRITE_PATH.exec(path) ?? [];
      const resource = subresource ? `${plural}/${subresource}` : plural;
      const granted = rules.filter((rule) => has(rule.apiGroups, group) && has(rule.resources, resource));
      const isWritable = granted.some(({ verbs }) => ['create', 'update', 'patch'].some((verb) => has(verbs, verb)));
      const operation = post ?? put;
      if (!collection || !isWritable || !operation?.requestBody) continue;
      const body = operation['x-kubernetes-group-version-kind'];
      const target = {
        type: group ? `${plural}.${group}` : plural,
        collection: collection.replace('{namespace}', plural === 'placements' ? SITES_TEAM : TEAM),
        subresource,
        method: post ? 'POST' : 'PUT',
        typeMeta: { apiVersion: body.group ? `${body.group}/${body.version}` : body.version, kind: body.kind },
      };
      const { schema } = Object.values(operation.requestBody.content)[0]!;
      const root = { target, parent: undefined, step: '', path: `${version}/${resource}`, identity: path, schema };
      roots.push(withChildren(root, document));
    }
  }
  // The first place of a field gets the most values, and those in a Pod reach the scheduler and the nodes.
  return roots.sort((a, b) => Number(b.path === 'v1/pods') - Number(a.path === 'v1/pods'));
}

function withChildren(given: Omit<Field, 'children'>, document: Document): Field {
  const $ref = given.schema.$ref ?? given.schema.allOf?.[0]?.$ref;
  const schema: Schema = $ref ? { ...document.components.schemas[$ref.split('/').at(-1)!], $ref } : given.schema;
  const field: Field = { ...given, schema, children: [] };
  const { properties = {}, items, additionalProperties } = schema;
  const steps: [string | 0, Schema][] = Object.entries(properties);
  // The schemas of custom resources have no names, so their properties identify them.
  const isNamed = $ref !== undefined;
  const owner = isNamed ? $ref : Object.keys(properties).join() || field.identity;
  if (items) steps.push([0, items]);
  if (additionalProperties) steps.push(['*', additionalProperties]);
  for (const [step, inner] of steps) {
    const child = { parent: field, step, path: `${field.path}.${step}`, identity: `${owner}.${step}`, schema: inner };
    field.children.push(withChildren({ target: field.target, ...child }, document));
  }
  return field;
}

export const fieldsBelow = ({ children }: Field): Field[] =>
  children.flatMap((child) => [child, ...fieldsBelow(child)]);
