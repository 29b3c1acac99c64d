/** The input and the result of a NodeRestriction rule. */
import type { AdmissionRequest } from '../../runtime/writes/plug-in.js';
import type { KnownObjects } from '../../runtime/writes/known-objects.js';
import type { Rights } from '../permissions/process-rights.js';

export interface NodeWrite {
  readonly request: AdmissionRequest;
  /** The name of the requesting node. */
  readonly node: string;
  readonly known: KnownObjects;
  readonly rights: Rights;
}

/** Returns Kubernetes' denial message, or undefined to allow. Throws a StatusError if a needed object is missing. */
export type NodeRule = (write: NodeWrite) => string | undefined | Promise<string | undefined>;
