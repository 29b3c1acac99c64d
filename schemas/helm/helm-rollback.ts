/** The HelmRollback type: a request to run `helm rollback` once, with the permissions of the user who created it. */
import type { KubeObject } from '../meta/object.js';
import { HELM_GROUP, type HelmCondition } from './helm-chart.js';

export const HELM_ROLLBACK_TYPE = `helmrollbacks.${HELM_GROUP}`;

export interface Requester {
  readonly username: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

/** Immutable. The release is in the object's namespace. */
export interface HelmRollbackSpec {
  readonly releaseName: string;
  readonly revision: number;
  /** Set by the API server, which overwrites what a client sends. */
  readonly requester?: Requester;
}

export interface HelmRollbackStatus {
  /** Ready is `True` or `False` once the rollback has finished. */
  readonly conditions?: readonly HelmCondition[];
  /** The release's newest revision before the first attempt. */
  readonly startRevision?: number | undefined;
  /** The revision that the rollback created. */
  readonly revision?: number | undefined;
  readonly completionTime?: string | undefined;
}

export type HelmRollback = KubeObject & { readonly spec: HelmRollbackSpec; readonly status?: HelmRollbackStatus };
