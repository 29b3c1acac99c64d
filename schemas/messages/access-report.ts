/**
 * The data behind `troupe access report`. Each process writes its part to a ConfigMap, so one list request to any
 * gateway returns all parts.
 */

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
  /** Start time of the reporting process. */
  readonly since: string;
  /** Denials that were not recorded because the row limit was reached. */
  readonly dropped: number;
  readonly refusals: readonly ReportedDenial[];
}

export const ACCESS_REPORT = {
  namespace: 'kube-system',
  /** The ConfigMap name for a single-process cluster. Other processes append their role and name. */
  name: 'troupe-access-report',
  labels: { 'access.troupe.dev/report': 'true' },
  field: 'report',
} as const;
