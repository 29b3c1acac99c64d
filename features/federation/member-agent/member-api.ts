/** The port to the member's Kubernetes API, which is all that the agent knows of its cluster. */
import { StatusError } from '../../../schemas/errors.js';
import type { Manifest } from '../../../schemas/federation/work.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';

export interface ObjectKind {
  readonly apiVersion: string;
  readonly kind: string;
}

export interface ObjectRef extends ObjectKind {
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
}

export interface Selection extends ObjectKind {
  readonly namespace?: string;
  /** Selects the objects that have this label, with any value. */
  readonly label?: string;
  /** Only saves traffic: the listener must cope with objects that it does not select. */
  readonly fieldSelector?: string;
}

/** `object` is undefined if it was deleted or is no longer selected. */
export type ObjectListener = (key: ObjectKey, object: KubeObject | undefined) => void;

/** The agent's role may exclude a kind, and the member may not serve it. */
export function unlessOffLimits(error: unknown): undefined {
  if (error instanceof StatusError && error.code < 500 && ![401, 429].includes(error.code)) return undefined;
  throw error;
}

/** A rejection by the API server is a StatusError. Any other error leaves the outcome unknown. */
export interface MemberApi {
  version(): Promise<string>;
  get(ref: ObjectRef): Promise<KubeObject | undefined>;
  list(selection: Selection): Promise<readonly KubeObject[]>;
  /** Any GET, for the metrics APIs. `path` includes the query. */
  read(path: string): Promise<unknown>;
  /** A forced server-side apply. A `uid` or `resourceVersion` in the manifest is a precondition. */
  apply(
    manifest: Manifest,
    options?: { readonly dryRun?: boolean; readonly subresource?: 'status' },
  ): Promise<KubeObject>;
  /** Deletes in the foreground, so the object remains until its pods are gone. Succeeds if it does not exist. */
  delete(ref: ObjectRef, uid?: string): Promise<void>;
  /**
   * Reports every selected object and resolves, then reports changes until `signal` is aborted, across any outage.
   * Rejects, and reports nothing more, if the first list fails.
   */
  watch(selection: Selection, listener: ObjectListener, signal: AbortSignal): Promise<void>;
}
