/** Starts an extension. The same code runs in a pod, in `troupe extension run` and in the simulator. */
import { setMaxListeners } from 'node:events';
import { StatusError } from '../../schemas/errors.js';
import type { Admission } from '../definitions/admission.js';
import type { Extension } from '../definitions/extension.js';
import { AdmissionReviewer } from './admission-reviewer.js';
import { LeaderElection } from './leader-election.js';
import { OperatorRunner } from './operator-runner.js';
import type { ExtensionPorts } from './ports.js';
import { ScoringRunner } from './scoring-runner.js';

export interface RunningExtension {
  /** An operator or policy is ready once it can read its Lease, even if another process is the leader. */
  readonly isReady: boolean;
  /** Responds to a webhook call at `/mutate` or `/validate`. Throws StatusError. */
  review(path: string, body: unknown): Promise<object>;
  /** Gives an operator's current runs 5 s to finish. */
  stop(): Promise<void>;
}

const notFound = () => Promise.reject(new StatusError(404, 'NotFound', 'the extension has no such webhook'));

function startAdmission(rule: Admission, ports: ExtensionPorts): RunningExtension {
  const [reviewer, stopping] = [new AdmissionReviewer(rule, ports), new AbortController()];
  setMaxListeners(0, stopping.signal);
  reviewer.start(stopping.signal).catch(() => {});
  return {
    get isReady() {
      return reviewer.isReady;
    },
    review: (path, body) =>
      path === '/mutate' || path === '/validate'
        ? reviewer.review(path === '/mutate' ? 'mutate' : 'validate', body)
        : notFound(),
    stop: async () => stopping.abort(),
  };
}

/** It retries every failure, and campaigns again after it has lost the leadership. */
export function startExtension(extension: Extension, ports: ExtensionPorts): RunningExtension {
  if (extension.type === 'admission') return startAdmission(extension, ports);
  const election = new LeaderElection(extension.name, ports, (term) => {
    const runner =
      extension.type === 'operator'
        ? new OperatorRunner(extension, ports, term)
        : new ScoringRunner(extension, ports, term);
    runner.start().catch(() => {});
    return runner;
  });
  return {
    get isReady() {
      return election.hasConnected;
    },
    review: notFound,
    stop: () => election.stop(),
  };
}
