/** One request of a client and what became of it. */
import type { Answer } from '../traffic/api-client.js';

export type Verb = 'create' | 'update' | 'patch' | 'delete' | 'get' | 'cached-get' | 'list' | 'cached-list';

export interface Operation {
  readonly verb: Verb;
  /** Unique; what a write leaves in the object's `data.op`. */
  readonly id: string;
  /** `namespace/name`; of a list the namespace. */
  readonly key: string;
  /** An update that names what it saw, a delete that names a uid. */
  readonly seen?: { readonly resourceVersion?: string; readonly uid?: string };
  /** The newest revision that any client had been told of when it was sent. */
  readonly floor: number;
  readonly sentMs: number;
  readonly finishedMs: number;
  readonly answer: Answer;
}
