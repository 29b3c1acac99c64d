/** Whether the requests of one rule of a route mostly fail, by what a node's ingress proxy has counted. Pure. */
import { type Assessment, unknownBecause } from './assessment.js';

/** The requests since the rule began to fail. A request fails if its status is 500 or higher. */
export interface RequestEvidence {
  /** In the most recent periods that had any. */
  readonly requests: number;
  readonly failed: number;
  readonly firstFailureMs: number;
  readonly lastFailureMs: number;
  readonly hasSucceededSince: boolean;
  /** The rule has other endpoints than at its last failure. */
  readonly hasChangedSince: boolean;
}

export type RequestReason = 'RequestsSucceed' | 'Recovered' | 'NoRecentRequests' | 'BackendChanged' | 'TooFewRequests';

const FAILURES_MIN = 3;
/** Longer than a proxy needs to learn that a pod or its node is gone. */
const FAILING_MS_MIN = 25_000;
const RECOVERED_MS = 10_000;
/** A monitor that sends a request every five minutes keeps a failure current. */
const CURRENT_MS = 360_000;

export function assessRequests(evidence: RequestEvidence, nowMs: number): Assessment<RequestReason | 'RequestsFail'> {
  const { requests, failed, firstFailureMs, lastFailureMs } = evidence;
  const current = { rollout: 'done', evidence: 'current' } as const;
  if (nowMs - lastFailureMs > CURRENT_MS) return unknownBecause('stale', 'NoRecentRequests');
  if (2 * failed <= requests) return { ...current, serving: failed > 0 ? 'some' : 'all', reason: 'RequestsSucceed' };
  if (evidence.hasSucceededSince && nowMs - lastFailureMs >= RECOVERED_MS)
    return { ...current, serving: 'all', reason: 'Recovered' };
  if (evidence.hasChangedSince) return unknownBecause('stale', 'BackendChanged');
  if (failed < FAILURES_MIN || lastFailureMs - firstFailureMs < FAILING_MS_MIN)
    return unknownBecause('missing', 'TooFewRequests');
  return { ...current, serving: 'none', reason: 'RequestsFail' };
}
