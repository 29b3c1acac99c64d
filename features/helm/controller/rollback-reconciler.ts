/** Runs `helm rollback` for a HelmRollback as its requester. An interrupted rollback is repeated; a failed one is not. */
import { again, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { HelmError, type HelmSession } from '../helm-runner.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { ReleaseName } from '../../../schemas/helm/helm-chart.js';
import { HELM_ROLLBACK_TYPE, type HelmRollback, type HelmRollbackStatus } from '../../../schemas/helm/helm-rollback.js';
import { keptNote } from '../../../schemas/helm/kept-objects.js';
import { distinctWriters, parseWriters, type Writer, WRITERS_MAX } from '../../../schemas/helm/record-writers.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { keyOf, keyOfObject } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { withReady } from './chart-decision.js';
import { type HelmSlots, QUEUED_MS } from './helm-slots.js';
import { isPending, ReleaseHistory } from './release-history.js';
import type { ReleaseLocks } from './release-locks.js';
import { type AttemptAs, chooseRollbackUser } from './rollback-user.js';
import { secretsView } from './secrets-view.js';
import type { Delegation } from '../../../gateway/access/delegation.js';

const KEPT_MS = 24 * 3_600_000;
/** Each attempt adds a revision, and Helm's errors do not always show whether a failure is permanent. */
const REVISIONS_MAX = 8;
const RETRY_MS = 5_000;

type Report = (ready: Parameters<typeof withReady>[1], fields?: HelmRollbackStatus) => Promise<unknown>;

export class RollbackReconciler {
  /** When an interrupted rollback may be repeated, by UID. Its own status write would otherwise start it at once. */
  readonly #notBeforeMs = new Map<string, number>();

  constructor(
    private readonly context: ControllerContext,
    private readonly locks: ReleaseLocks,
    private readonly slots: HelmSlots,
  ) {}

  async reconcile(rollback: HelmRollback, client: ResourceClient): Promise<Outcome> {
    const { clock } = this.context;
    const { metadata, spec, status } = rollback;
    const [key, { uid }] = [keyOfObject(rollback), metadata];
    if (status?.completionTime) {
      const leftMs = parseTime(status.completionTime) + KEPT_MS - clock.now();
      if (leftMs > 0) return again(leftMs);
      await client.delete(HELM_ROLLBACK_TYPE, key, { preconditions: { uid } });
      return done;
    }
    const waitMs = (this.#notBeforeMs.get(uid) ?? 0) - clock.monotonic();
    if (waitMs > 0) return again(waitMs);
    const report: Report = (ready, fields) =>
      client.updateStatus<HelmRollback>(HELM_ROLLBACK_TYPE, key, uid, (latest) => ({
        ...latest.status,
        ...fields,
        conditions: withReady(latest, ready, clock.now()),
        ...(ready[0] !== 'Unknown' && { completionTime: formatTime(clock.now()) }),
      }));
    const release = { namespace: metadata.namespace!, name: spec.releaseName };
    const running = this.slots.tryAlone(release, 'rollback', () => this.#run(rollback, release, client, report));
    if (running) return running;
    if (conditionOf(status?.conditions, 'Ready')?.reason !== 'Queued')
      await report(['Unknown', 'Queued', 'Waiting for another Helm to finish.']);
    return again(QUEUED_MS);
  }

  async #writersOf({ namespace, name }: ReleaseName): Promise<Writer[]> {
    const records = (await this.context.views.of(secretsView)).by('release', keyOf(namespace, name));
    const texts = [...new Set(Array.from(records, ({ writers }) => writers))].slice(0, WRITERS_MAX);
    return distinctWriters(texts.flatMap((text) => parseWriters(text))).slice(0, WRITERS_MAX);
  }

  async #run(rollback: HelmRollback, release: ReleaseName, client: ResourceClient, report: Report): Promise<Outcome> {
    const { clock } = this.context;
    const { uid } = rollback.metadata;
    let ranAs = '';
    try {
      const requester = requesterOf(rollback);
      const attemptAs: AttemptAs = (user, work) => this.locks.attempt(client, release, { user, boundTo: [] }, work);
      const user = await chooseRollbackUser(attemptAs, release, requester, await this.#writersOf(release));
      if (user !== requester) ranAs = ` Helm ran as ${JSON.stringify(user.name)}, who wrote the release's records.`;
      const attempt = <T>(work: (session: HelmSession) => Promise<T>) => attemptAs(user, work);
      const run = async (session: HelmSession) => ({
        revision: await rollBack(session, rollback, release, report),
        note: keptNote(session.keptObjects),
      });
      const { revision, note } = await attempt(run).catch(async (error: unknown) => {
        // Helm leaves the revision pending if a hook fails, which would block every later upgrade.
        if (error instanceof HelmError && ['RollbackFailed', 'LimitExceeded'].includes(error.reason))
          await attempt((session) => unlock(new ReleaseHistory(session, release)));
        throw error;
      });
      await report(
        [
          'True',
          'RolledBack',
          `Revision ${rollback.spec.revision} is restored as revision ${revision}.${ranAs}${note}`,
        ],
        {
          revision,
        },
      );
    } catch (error) {
      if (!(error instanceof HelmError)) throw error;
      const isFinal = error.reason !== 'Interrupted';
      await report([isFinal ? 'False' : 'Unknown', error.reason, error.message + ranAs]);
      if (isFinal) return done;
      this.#notBeforeMs.set(uid, clock.monotonic() + RETRY_MS);
      clock.after(RETRY_MS, () => this.#notBeforeMs.delete(uid));
      return again(RETRY_MS);
    }
    return done;
  }
}

function requesterOf({ spec: { requester } }: HelmRollback): Delegation['user'] {
  if (!requester?.username) throw new HelmError('Forbidden', 'the HelmRollback has no requester; create it again');
  const { username: name, uid, groups, extra } = requester;
  return { name, uid, groups, extra };
}

async function unlock(history: ReleaseHistory): Promise<void> {
  const [newest, previous] = await history.list();
  if (newest && isPending(newest)) await history.markFailed(newest, previous);
}

/** Returns the number of the new revision. */
async function rollBack(
  session: HelmSession,
  { spec, status }: HelmRollback,
  release: ReleaseName,
  report: Report,
): Promise<number> {
  const history = new ReleaseHistory(session, release);
  const revisions = await history.list();
  const [newest] = revisions;
  if (!newest || !revisions.some(({ number }) => number === spec.revision))
    throw new HelmError('RevisionNotFound', `the release ${release.name} has no revision ${spec.revision}`);
  const startRevision = status?.startRevision ?? newest.number;
  const mayBeDone = newest.number > startRevision && newest.status === 'deployed';
  if (mayBeDone && (await history.read(newest)).info?.description === `Rollback to ${spec.revision}`)
    return newest.number;
  if (newest.number - startRevision >= REVISIONS_MAX)
    throw new HelmError('RollbackFailed', `the rollback was interrupted ${REVISIONS_MAX} times; see \`helm history\``);
  await report(['Unknown', 'Progressing', 'Running Helm.'], { startRevision });
  await unlock(history);
  await session.rollback(release, spec.revision);
  return newest.number + 1;
}
