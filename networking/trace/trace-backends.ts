/** The last steps of a URL's trace: whether the pods behind a rule accept connections and answer requests. Pure. */
import type { Serving } from '../../health/assessment.js';
import type { BackendPool } from '../proxy/backend-pool.js';
import type { FailingRoute } from '../proxy/failing-routes.js';
import type { ProbedEndpoint } from '../services/network-status.js';
import { explainFailingRoute, REFUSED, SILENT } from './failure-text.js';
import { explainMissingEndpoints } from './missing-endpoints.js';
import { endpointText, podWith, type ServiceFacts } from './trace-facts.js';
import { explainFaults, isBlocked, type TracedFault } from './trace-faults.js';

export interface UrlStep {
  readonly about: 'port' | 'host' | 'class' | 'path' | 'service' | 'pods' | 'answer' | 'fault' | 'requests';
  readonly says: string;
  /** The fix. Set only if requests fail at this step. */
  readonly remedy?: string;
  /** This step could not be verified. */
  readonly isOpen?: true;
}

export interface BackendTrace {
  readonly steps: readonly UrlStep[];
  readonly serving: Serving;
  /** What a failing request gets. */
  readonly status: number;
}

export interface PoolFacts {
  /** Undefined if the node has not tried to connect. */
  readonly tried?: readonly ProbedEndpoint[] | undefined;
  /** Undefined if the user may not read the Service and its pods. */
  readonly service?: ServiceFacts | undefined;
  readonly faults?: readonly TracedFault[] | undefined;
}

const NO_PODS = { pods: [] };

export function tracePool(pool: BackendPool, facts: PoolFacts): BackendTrace {
  const { service, faults = [] } = facts;
  const fault = explainFaults(faults);
  const faultSteps: UrlStep[] = fault ? [{ about: 'fault', ...fault }] : [];
  const ends = pool.ends.filter(({ isLeaving }) => !isLeaving);
  if (ends.length === 0)
    return { steps: [explainEmptyPool(pool, service), ...faultSteps], serving: 'none', status: 503 };
  const names = ends.map((end) => endpointText(service ?? NO_PODS, end));
  const routes: UrlStep = { about: 'pods', says: `${pool.source} routes to ${names.join(', ')}` };
  const isCutOff = ends.every(({ address }) => isBlocked(faults, podWith(service ?? NO_PODS, address)));
  // A frozen pod's kernel accepts connections, and the proxy then waits for the response.
  const status = facts.tried?.some(({ outcome }) => outcome === 'answers') ? 504 : 503;
  if (isCutOff) return { steps: [routes, ...faultSteps], serving: 'none', status };
  const { step, serving } = traceAnswers(facts);
  return { steps: [routes, step, ...faultSteps], serving: fault && serving === 'all' ? 'some' : serving, status };
}

function explainEmptyPool({ source }: BackendPool, facts: ServiceFacts | undefined): UrlStep {
  const port = facts?.service?.spec?.ports?.find((one) => source.endsWith(`:${one.port}`));
  const gap = facts && explainMissingEndpoints(facts, port);
  if (gap?.remedy) return { about: 'pods', says: `${source} has no endpoint: ${gap.says}`, remedy: gap.remedy };
  const remedy = `kubectl get endpointslices -n ${source.split('/')[0]} shows its endpoints`;
  return { about: 'pods', says: `no pod of ${source} is ready`, remedy };
}

function traceAnswers({ tried = [], service }: PoolFacts): { step: UrlStep; serving: Serving } {
  const about = 'answer';
  if (tried.length === 0)
    return { step: { about, says: 'the node has not tried to connect to the pods', isOpen: true }, serving: 'unknown' };
  const failed = tried.filter(({ outcome }) => outcome !== 'answers');
  if (failed.length === 0) return { step: { about, says: "every pod accepts the node's connection" }, serving: 'all' };
  const { says, remedy } = failed.every(({ outcome }) => outcome === 'refuses') ? REFUSED : SILENT;
  const names = failed.map((end) => endpointText(service ?? NO_PODS, end)).join(', ');
  return {
    step: { about, says: `${names}: ${says}`, remedy },
    serving: failed.length < tried.length ? 'some' : 'none',
  };
}

/** A connection that succeeds now disproves the connections that failed before. */
export function withRecentRequests(trace: BackendTrace, failing: FailingRoute | undefined): BackendTrace {
  const isDisproved = trace.serving === 'all' && (failing?.symptom === 'refused' || failing?.symptom === 'unreachable');
  if (!failing || isDisproved || trace.serving === 'none') return trace;
  const { says, remedy } = explainFailingRoute(failing);
  const step: UrlStep = { about: 'requests', says: `most recent requests got ${failing.status}: ${says}`, remedy };
  return { steps: [...trace.steps, step], serving: 'none', status: failing.status };
}
