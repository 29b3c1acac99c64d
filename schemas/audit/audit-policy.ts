/** An audit policy (audit.k8s.io/v1): which requests are logged, at which stages, and in how much detail. */

/** In order of increasing detail. */
export const auditLevels = ['None', 'Metadata', 'Request', 'RequestResponse'] as const;
export const auditStages = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'] as const;

export type AuditLevel = (typeof auditLevels)[number];
export type AuditStage = (typeof auditStages)[number];

export interface AuditedResources {
  /** '' is the core group, and `*` matches all groups. */
  readonly group: string;
  /** `pods`, `pods/log`, `pods/*`, `*\/scale` or `*`. An empty list matches all resources of the group. */
  readonly resources: readonly string[];
  readonly resourceNames: readonly string[];
}

/** An empty list matches every value of its field. */
export interface AuditRule {
  readonly level: AuditLevel;
  readonly users: readonly string[];
  readonly userGroups: readonly string[];
  readonly verbs: readonly string[];
  readonly resources: readonly AuditedResources[];
  /** '' matches cluster-scoped objects. */
  readonly namespaces: readonly string[];
  readonly nonResourceURLs: readonly string[];
  /** Includes the stages that the policy as a whole omits. */
  readonly omitStages: readonly AuditStage[];
  readonly omitManagedFields: boolean;
}

/** The first rule that matches a request applies. */
export type AuditPolicy = readonly AuditRule[];
