/** The input and the result of a NodeRestriction rule. */
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionAuthorizer } from '../permissions/process-authorizer.js';

export interface NodeWrite {
  readonly request: AdmissionRequest;
  /** The name of the requesting node. */
  readonly node: string;
  readonly lookup: ObjectLookup;
  readonly authorizer: AdmissionAuthorizer;
}

/** Returns Kubernetes' denial message, or undefined to allow. Throws a StatusError if a needed object is missing. */
export type NodeRule = (write: NodeWrite) => string | undefined | Promise<string | undefined>;
