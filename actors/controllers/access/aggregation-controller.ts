/**
 * Fills each aggregated ClusterRole with the rules of the ClusterRoles that it selects:
 * https://kubernetes.io/docs/reference/access-authn-authz/rbac/#aggregated-clusterroles.
 */
import type { IClusterRole } from '../../../schemas/api/rbac-v1.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewChange, ViewSpec } from '../../../runtime/views/view.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { type LabelSelector, matchesSelector } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { unlessGone } from '../write-errors.js';

const TYPE = 'clusterroles.rbac.authorization.k8s.io';

export type ClusterRole = Omit<IClusterRole, 'metadata'> & KubeObject;
type Rule = NonNullable<IClusterRole['rules']>[number];

/** The `aggregates` index lists all roles that have an aggregation rule under the key ''. */
const rolesView: ViewSpec<ClusterRole> = {
  type: TYPE,
  project: (object) => object as ClusterRole,
  fallback: () => undefined,
  indexes: { aggregates: ({ aggregationRule }) => (aggregationRule ? [''] : []) },
};

const selectorsOf = ({ aggregationRule }: ClusterRole): readonly LabelSelector[] =>
  (aggregationRule?.clusterRoleSelectors ?? []) as readonly LabelSelector[];

const byName = (a: ClusterRole, b: ClusterRole): number => (a.metadata.name < b.metadata.name ? -1 : 1);

/** Collects rules in selector order, then by role name, without duplicates. */
function aggregatedRules(role: ClusterRole, all: readonly ClusterRole[]): Rule[] {
  const others = all.filter(({ metadata }) => metadata.name !== role.metadata.name).toSorted(byName);
  const rules: Rule[] = [];
  for (const selector of selectorsOf(role)) {
    const selected = others.filter(({ metadata }) => matchesSelector(selector, metadata.labels));
    for (const rule of selected.flatMap((other) => other.rules ?? []))
      if (!rules.some((known) => deepEqual(known, rule))) rules.push(rule);
  }
  return rules;
}

export class AggregationController implements Controller {
  readonly name = 'clusterrole-aggregation-controller';
  readonly concurrency = 5;
  #roles!: View<ClusterRole>;

  async start(context: ControllerContext): Promise<void> {
    this.#roles = await context.views.of(rolesView);
    for (const role of this.#roles.by('aggregates', '')) context.enqueue(role.metadata.name);
    context.watchChanges(this.#roles, (change) => this.#affectedKeys(change));
  }

  /** Returns the aggregated roles that a change affects: the role itself, and those that select or selected it. */
  #affectedKeys({ key, before, after }: ViewChange<ClusterRole>): readonly ObjectKey[] {
    const labels = [before, after].flatMap((role) => (role ? [role.metadata.labels] : []));
    const isConcerned = (role: ClusterRole) =>
      role.metadata.name === key ||
      selectorsOf(role).some((selector) => labels.some((some) => matchesSelector(selector, some)));
    return [...this.#roles.by('aggregates', '')].filter(isConcerned).map(({ metadata }) => metadata.name);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const role = this.#roles.get(key);
    if (!role?.aggregationRule) return done;
    const rules = aggregatedRules(
      role,
      [...this.#roles.all()].map(([, one]) => one),
    );
    if (deepEqual(rules, role.rules ?? [])) return done;
    const patch = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name: key }, rules };
    const preconditions = { uid: role.metadata.uid };
    const apply = {
      patchType: 'apply',
      force: true,
      fieldManager: this.name,
      patch,
      target: '',
      preconditions,
    } as const;
    await unlessGone(client.patch(TYPE, key, apply));
    return done;
  }
}
