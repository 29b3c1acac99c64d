/** Turns an error that a member keeps retrying into a problem of the object. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { ObjectResult, ObjectState } from './object-plan.js';
import { problemWithCause } from './problems.js';

/** Most errors pass within this time, such as those of a CRD or webhook that is installed with the object. */
const PATIENCE_MS = 120_000;
/** These report a missing replica or a stuck rollout themselves. */
const SELF_REPORTING = ['deployments.apps', 'statefulsets.apps', 'daemonsets.apps'];

export class LastingErrors {
  /** By object, the monotonic time since which a reachable member has had an error. */
  readonly #sinceMs = new Map<string, number>();

  constructor(private readonly clock: Clock) {}

  addTo(result: ObjectResult, { source, scope, works }: ObjectState): ObjectResult {
    const causes = [...works.values()].flatMap(({ member, error }) =>
      error && scope.recipients.get(member)?.isActive ? [[member, error] as const] : [],
    );
    if (causes.length === 0 || result.progress === undefined || SELF_REPORTING.includes(source.type)) {
      this.forget(source.id);
      return result;
    }
    const nowMs = this.clock.monotonic();
    const sinceMs = this.#sinceMs.get(source.id) ?? nowMs;
    this.#sinceMs.set(source.id, sinceMs);
    const leftMs = sinceMs + PATIENCE_MS - nowMs;
    if (leftMs > 0) return { ...result, recheckMs: Math.min(result.recheckMs ?? Infinity, leftMs) };
    const problems = problemWithCause('ApplyRetrying', causes, 'an error persists in');
    return { ...result, problems: [...result.problems, ...problems] };
  }

  forget(id: string): void {
    this.#sinceMs.delete(id);
  }
}
