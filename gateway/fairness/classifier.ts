/**
 * Finds a request's FlowSchema and priority level. Results are cached per user and kind of request until a schema or
 * level changes.
 */
import { MANDATORY_LEVELS, MANDATORY_SCHEMAS } from '../../schemas/kinds/flow-control/flow-control-objects.js';
import type { AccessAttributes } from '../access/authorizer.js';
import type { User } from '../access/user.js';
import type { FlowCount, FlowCounts } from './flow-counts.js';
import { type FlowSchema, sortByPrecedence, matchesFlowSchema } from './flow-schemas.js';

/** The data shared by all requests that match one FlowSchema. */
export interface Flow {
  readonly schema: string;
  readonly level: string;
  readonly isExempt: boolean;
  /** The distinguisher method, which separates clients that share a schema. */
  readonly distinguisher: string | undefined;
  /** Alternating names and values. */
  readonly headers: readonly string[];
  readonly count: FlowCount;
}

interface Known {
  readonly verb: string;
  readonly group: string;
  readonly subresource: string | undefined;
  /** '' for a request without a namespace, and '*' if no schema depends on the namespace. */
  readonly namespace: string;
  readonly flow: Flow;
}

type Named = Pick<FlowSchema, 'metadata'>;

/** Bounds the cache, whose keys the client controls. */
const CACHED_MAX = 256;

export class Classifier {
  readonly #schemas: readonly (FlowSchema & { readonly flow: Flow })[];
  readonly #catchAll: Flow;
  readonly #usesNamespaces: boolean;
  readonly #known = new WeakMap<User, Map<string, Known[]>>();

  /** Missing mandatory schemas and levels take their default form. Schemas whose level does not exist are ignored. */
  constructor(schemas: readonly FlowSchema[], levels: readonly Named[], counts: FlowCounts) {
    const allLevels = new Map<string, Named>(
      [...MANDATORY_LEVELS, ...levels].map((level) => [level.metadata.name, level]),
    );
    const all = new Map<string, FlowSchema>(
      [...MANDATORY_SCHEMAS, ...schemas].map((schema) => [schema.metadata.name, schema]),
    );
    this.#schemas = sortByPrecedence([...all.values()]).flatMap((schema) => {
      const level = allLevels.get(schema.spec?.priorityLevelConfiguration.name ?? '');
      return level ? { ...schema, flow: flowOf(schema, level, counts) } : [];
    });
    counts.keepOnly(new Set(this.#schemas.map(({ flow }) => flow.count)));
    this.#catchAll = this.#schemas.find(({ flow }) => flow.schema === 'catch-all')!.flow;
    const rules = this.#schemas.flatMap(({ spec }) => spec?.rules ?? []).flatMap((rule) => rule.resourceRules ?? []);
    this.#usesNamespaces = rules.some(({ namespaces = [] }) => namespaces.some((name) => name !== '*'));
  }

  flowOf(attributes: AccessAttributes): Flow {
    if (attributes.path !== undefined) return this.#find(attributes);
    const { user, verb, group, resource, subresource } = attributes;
    const namespace = this.#usesNamespaces || !attributes.namespace ? (attributes.namespace ?? '') : '*';
    let byResource = this.#known.get(user);
    const known = byResource?.get(resource);
    if (known)
      for (const schema of known)
        if (
          schema.verb === verb &&
          schema.group === group &&
          schema.subresource === subresource &&
          schema.namespace === namespace
        )
          return schema.flow;
    const flow = this.#find(attributes);
    if (!byResource || byResource.size >= CACHED_MAX) this.#known.set(user, (byResource = new Map()));
    const others = known && known.length < CACHED_MAX ? known : [];
    byResource.set(resource, [{ verb, group, subresource, namespace, flow }, ...others]);
    return flow;
  }

  #find(attributes: AccessAttributes): Flow {
    return this.#schemas.find((schema) => matchesFlowSchema(attributes, schema))?.flow ?? this.#catchAll;
  }
}

function flowOf({ metadata, spec }: FlowSchema, level: Named, counts: FlowCounts): Flow {
  return {
    schema: metadata.name,
    level: level.metadata.name,
    isExempt: level.metadata.name === 'exempt',
    distinguisher: spec?.distinguisherMethod?.type,
    headers: [
      'x-kubernetes-pf-flowschema-uid',
      metadata.uid ?? '',
      'x-kubernetes-pf-prioritylevel-uid',
      level.metadata.uid ?? '',
    ],
    count: counts.of(metadata.name, level.metadata.name),
  };
}
