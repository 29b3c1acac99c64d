/** Counts the pods of the default namespace that have reached a state, by default Running. */
import type { H2Connection } from './h2-connection.js';
import { ObjectCounter } from './object-counter.js';

/** Matches a pod whose only container is ready. */
export const READY = '"ready":true';

export class PodCounter extends ObjectCounter {
  /** A pod is counted when its JSON contains `mark`. */
  constructor(connection: H2Connection, mark = '"phase":"Running"') {
    super(connection, '/api/v1/namespaces/default/pods', [mark]);
  }
}
