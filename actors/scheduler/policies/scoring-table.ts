/** The fields of a ScoringPolicy that affect scheduling. */
import { compileSelector, type LabelPredicate } from '../../../schemas/meta/label-selector.js';
import { SCORING_POLICY_TYPE, type ScoringPolicy, scoringLimits } from '../../../schemas/scheduling/scoring-policy.js';
import type { ViewSpec } from '../../../runtime/views/view.js';

export interface Table {
  readonly name: string;
  readonly uid: string;
  readonly createdAt: string;
  readonly selects: LabelPredicate;
  readonly weight: number;
  readonly validForMs: number;
  readonly nodes: Readonly<Record<string, number>>;
  readonly renewTime: string | undefined;
}

/** The schema enforces the same bounds, but an administrator can edit the CRD. */
const bounded = (value: unknown, max: number): number =>
  typeof value === 'number' && value > 0 ? Math.min(value, max) : 0;

export const tablesView: ViewSpec<Table> = {
  type: SCORING_POLICY_TYPE,
  project(object, key) {
    const { metadata, spec, status } = object as ScoringPolicy;
    return {
      name: key,
      uid: metadata.uid,
      createdAt: metadata.creationTimestamp,
      selects: compileSelector(spec?.podSelector ?? {}),
      weight: bounded(spec?.weight ?? 1, scoringLimits.weightMax),
      validForMs: bounded(spec?.validForSeconds, scoringLimits.validForSecondsMax) * 1000,
      nodes: status?.nodes ?? {},
      renewTime: typeof status?.renewTime === 'string' ? status.renewTime : undefined,
    };
  },
};

export const byAge = (a: Table, b: Table): number =>
  (a.createdAt === b.createdAt ? a.name < b.name : a.createdAt < b.createdAt) ? -1 : 1;

/** Returns the weighted points by node. */
export function sumOf(tables: readonly Table[]): ReadonlyMap<string, number> {
  const sum = new Map<string, number>();
  for (const { nodes, weight } of tables)
    for (const [node, points] of Object.entries(nodes))
      sum.set(node, (sum.get(node) ?? 0) + weight * bounded(points, scoringLimits.pointsMax));
  return sum;
}
