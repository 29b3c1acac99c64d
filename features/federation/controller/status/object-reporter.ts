/** Reports the result of an object's reconcile to its Placements, and a new problem as an Event. */
import type { ControllerEvents } from '../../../../runtime/reconcile/controller-events.js';
import { isRejection } from '../../../../schemas/federation/federation-report.js';
import { workloadClassOfKind } from '../../../../schemas/federation/propagated-types.js';
import { referenceOf } from '../../../../schemas/helm/release-objects.js';
import type { ObjectResult, ObjectState } from '../object-plan.js';
import type { Source } from '../objects/sources.js';
import { UNREACHABLE } from '../problems.js';
import type { Scope } from '../scope.js';
import type { HelmObject, PlacementReports } from './placement-reports.js';
import type { ReleaseChecks } from './release-checks.js';

const UNCONFIRMED = { reason: 'Progressing', message: 'waiting for its members' };
const NONE_REACHABLE = { reason: UNREACHABLE, message: 'no member is reachable' };

function helmObjectOf({ namespace, name, kind, object }: Source): HelmObject | undefined {
  const { 'meta.helm.sh/release-namespace': home, 'helm.sh/hook': hook } = object.metadata.annotations ?? {};
  if (home === undefined && hook === undefined) return undefined;
  return { reference: referenceOf(kind.group, kind.kind, name), namespace, releaseNamespace: home };
}

export class ObjectReporter {
  /** The objects that are not ready. */
  readonly pending = new Set<string>();
  /** The message of each object's last warning, which is not recorded again. */
  readonly #warnings = new Map<string, string>();

  /** `onChange` gets each namespace whose Placements need a new status. */
  constructor(
    private readonly reports: PlacementReports,
    private readonly releases: Pick<ReleaseChecks, 'finish'>,
    private readonly events: ControllerEvents,
    private readonly onChange: (namespace: string) => void,
  ) {}

  report({ source, scope }: ObjectState, { problems, progress, stage, isAccepted }: ObjectResult): void {
    const { id, namespace, name, kind, object } = source;
    const problem = problems.find(({ reason }) => reason !== UNREACHABLE);
    const pending =
      problem ?? (progress === undefined ? undefined : (problems[0] ?? { reason: 'Progressing', message: progress }));
    if (pending) this.pending.add(id);
    else this.pending.delete(id);
    const isWorthWarning = problem && (scope.placements.length > 0 || workloadClassOfKind(kind));
    if (isWorthWarning && this.#warnings.get(id) !== problem.message)
      this.events.record(object, 'Warning', problem.reason, problem.message);
    if (problem) this.#warnings.set(id, problem.message);
    else this.#warnings.delete(id);
    const helm = helmObjectOf(source);
    const silence = scope.members.values().some(({ isActive }) => isActive) ? undefined : NONE_REACHABLE;
    const unaccepted = problems.find(isRejection) ?? ((isAccepted ?? !pending) ? silence : (pending ?? UNCONFIRMED));
    // A cluster-scoped object is reported in the namespace of each Placement that sends it.
    const homes = namespace ? [namespace] : scope.placements.map(({ metadata }) => metadata.namespace!);
    const reportIn = (home: string) => {
      const namesOf = (all: Scope['placements']) =>
        all.flatMap(({ metadata }) => (metadata.namespace === home ? [metadata.name] : []));
      return {
        object: `${kind.kind}/${name}`,
        placements: namesOf(scope.placements),
        overruled: namesOf(scope.overruled),
        pending: pending && stage !== undefined ? { ...pending, stage } : pending,
        ...(helm && { helm, unaccepted }),
      };
    };
    const changed = this.reports.replace(id, new Map(homes.map((home) => [home, reportIn(home)])));
    for (const home of changed) this.onChange(home);
    this.releases.finish(id);
  }

  forget(id: string): void {
    this.pending.delete(id);
    this.#warnings.delete(id);
    for (const namespace of this.reports.replace(id, new Map())) this.onChange(namespace);
    this.releases.finish(id);
  }
}
