/** A client request and its outcome. */
import type { Answer } from '../../../../harness/cluster/api-client.js';

export type Verb = 'create' | 'update' | 'patch' | 'delete' | 'get' | 'cached-get' | 'list' | 'cached-list';

export interface Operation {
  readonly verb: Verb;
  /** A unique id, which a write stores in the object's `data.op`. */
  readonly id: string;
  /** `namespace/name`, or just the namespace for a list. */
  readonly key: string;
  /** The precondition: a resourceVersion for an update, or a uid for a delete. */
  readonly seen?: { readonly resourceVersion?: string; readonly uid?: string };
  /** The newest revision that any client had seen when the request was sent. */
  readonly floor: number;
  readonly sentMs: number;
  readonly finishedMs: number;
  readonly answer: Answer;
}
