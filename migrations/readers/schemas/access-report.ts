/**
 * Reads what access rules would have denied in a cluster that did not enforce them. Up to release 0.3.0, each process
 * of such a cluster wrote its denials to a ConfigMap.
 */
import type { KubeObject } from '../../../schemas/meta/object.js';

/** One row of the report, which aggregates identical denials. */
export interface ReportedDenial {
  /** The user name, as authorization sees it. */
  readonly who: string;
  /** The request, such as `create pods in shop`. */
  readonly what: string;
  /** The cause: no role allows the request, or the name of the quota, webhook, policy or Pod Security level. */
  readonly why: string;
  readonly count: number;
  readonly last: string;
}

export interface AccessReport {
  /** When the first of the reporting processes started. */
  readonly since: string;
  /** Denials that were not recorded because a report was full. */
  readonly dropped: number;
  readonly refusals: readonly ReportedDenial[];
}

/** The ConfigMaps are in kube-system, and have this label with the value `true`. */
export const REPORT_LABEL = 'access.troupe.dev/report';

/** Returns the denials of all processes, most frequent first. */
export function mergeAccessReports(configMaps: readonly KubeObject[]): AccessReport {
  const reports = configMaps.flatMap((configMap) => parseReport(configMap) ?? []);
  const rows = new Map<string, ReportedDenial>();
  for (const denial of reports.flatMap(({ refusals }) => refusals)) {
    const key = JSON.stringify([denial.who, denial.what, denial.why]);
    const { count, last } = rows.get(key) ?? { count: 0, last: '' };
    rows.set(key, { ...denial, count: count + denial.count, last: last > denial.last ? last : denial.last });
  }
  return {
    since: reports.map(({ since }) => since).sort()[0] ?? '',
    dropped: reports.reduce((sum, { dropped }) => sum + dropped, 0),
    refusals: [...rows.values()].sort((a, b) => b.count - a.count),
  };
}

/** Every user of such a cluster could write the ConfigMap, so one that is malformed is ignored. */
function parseReport(configMap: KubeObject): AccessReport | undefined {
  try {
    const { since, dropped, refusals } = JSON.parse(configMap['data'].report) as AccessReport;
    return { since: String(since), dropped: Number(dropped) || 0, refusals: refusals.filter(isDenial) };
  } catch {
    return undefined;
  }
}

function isDenial({ who, what, why, count, last }: ReportedDenial): boolean {
  return typeof count === 'number' && [who, what, why, last].every((text) => typeof text === 'string');
}
