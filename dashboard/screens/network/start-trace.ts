/** The question of a trace is in the URL. This count lets the same question be asked again. */
import { Observable } from '../../api/observable.js';
import { setQueryParams } from '../../shell/url-state.js';

export const traceRequests = new Observable(0);

export function startTrace(question: Readonly<Record<string, string>>): void {
  setQueryParams(question);
  traceRequests.set(traceRequests.get() + 1);
}
