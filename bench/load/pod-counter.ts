/** Counts the pods of the default namespace that have reached a state, by default Running. */
import type { H2Connection } from './h2-connection.js';
import { ObjectCounter } from './object-counter.js';

/** The mark of a pod whose only container is ready. */
export const READY = '"ready":true';

export class PodCounter extends ObjectCounter {
  /** `mark` stands in the JSON of a pod that counts. */
  constructor(connection: H2Connection, mark = '"phase":"Running"') {
    super(connection, '/api/v1/namespaces/default/pods', [mark]);
  }
}
