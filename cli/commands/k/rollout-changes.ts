/** `rollout history`, and the subcommands that patch a workload: `undo`, `restart`, `pause` and `resume`. */
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { ControllerRevision, KubeObject, ReplicaSet } from '../../../schemas/meta/object.js';
import { ServerError } from '../../../client/cluster-client.js';
import { shownName } from '../../../client/resource-types.js';
import { restartedSpec, type Revision, revisionsOf, rollbackPatch } from '../../../schemas/workloads/revisions.js';
import { hasRollouts } from '../../../health/workload-health.js';
import type { Session } from '../../../client/session.js';
import { columnsOf } from '../../../server/process/table.js';
import { commandText } from '../../../server/process/command-line.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

/** The command does not apply to one workload. */
class RolloutError extends Error {}

interface Named {
  /** For example `deployment.apps/web`. */
  readonly displayName: string;
  readonly path: string;
  readonly object: KubeObject;
}

/** As in kubectl, a workload that fails does not stop the others. Returns the exit code. */
async function forEachNamed(
  { client, types, at }: Session,
  args: readonly string[],
  work: (named: Named) => Promise<void>,
): Promise<number> {
  const targets = types.targets(args);
  if (targets.some(({ type, names }) => !hasRollouts(type.kind) || names.length === 0))
    throw new Error('error: specify a deployment, daemonset or statefulset, for example deployment/web');
  let code = 0;
  for (const { type, names } of targets) {
    for (const name of names) {
      const path = at(type, name);
      try {
        await work({ displayName: shownName(type, name), path, object: await client.get<KubeObject>(path) });
      } catch (error) {
        if (!(error instanceof ServerError || error instanceof RolloutError)) throw error;
        stderr.message(error.message);
        code = 1;
      }
    }
  }
  return code;
}

/** Newest first. */
async function listRevisions({ client, types, at }: Session, workload: KubeObject): Promise<Revision[]> {
  const type = types.requireForObject('apps/v1', workload.kind === 'Deployment' ? 'ReplicaSet' : 'ControllerRevision');
  const items = await client.list<ReplicaSet | ControllerRevision>(at(type));
  return revisionsOf(workload, items);
}

/** Applies a JSON patch or a strategic merge patch, and returns whether the object's generation changed. */
async function patch({ client }: Session, { path, object }: Named, body: object): Promise<boolean> {
  const contentType = `application/${Array.isArray(body) ? 'json' : 'strategic-merge'}-patch+json`;
  const { metadata } = await client.json<KubeObject>('PATCH', path, { body, contentType });
  return metadata.generation !== object.metadata.generation;
}

export function history(session: Session, args: readonly string[]): Promise<number> {
  return forEachNamed(session, args, async ({ displayName, object }) => {
    const revisions = (await listRevisions(session, object)).toReversed();
    const rows = revisions.map(({ number, changeCause = '<none>' }) => [String(number), changeCause]);
    stdout.lines([displayName, ...columnsOf([['REVISION', 'CHANGE-CAUSE'], ...rows]), '']);
  });
}

/** A `toRevision` of 0 means the previous revision. */
export function undo(session: Session, args: readonly string[], toRevision: number): Promise<number> {
  return forEachNamed(session, args, async (named) => {
    const revisions = await listRevisions(session, named.object);
    const chosen = toRevision === 0 ? revisions[1] : revisions.find(({ number }) => number === toRevision);
    if (!chosen) throw missingRevision(named.object, toRevision);
    if (named.object.spec.paused) {
      const resume = commandText('k', 'rollout resume');
      throw new RolloutError(
        `error: you cannot rollback a paused deployment; resume it first with '${resume}' and try again`,
      );
    }
    const isCurrent = deepEqual(chosen.template, named.object.spec.template);
    const isChanged = !isCurrent && (await patch(session, named, rollbackPatch(named.object, chosen)));
    const skipped = `skipped rollback (current template already matches revision ${chosen.number})`;
    session.print(`${named.displayName} ${isChanged ? 'rolled back' : skipped}`);
  });
}

function missingRevision({ kind, metadata }: KubeObject, toRevision: number): RolloutError {
  if (toRevision > 0) return new RolloutError(`error: unable to find specified revision ${toRevision} in history`);
  if (kind !== 'Deployment') return new RolloutError('error: no last revision to roll back to');
  return new RolloutError(`error: no rollout history found for deployment "${metadata.name}"`);
}

export function restart(session: Session, args: readonly string[]): Promise<number> {
  return forEachNamed(session, args, async (named) => {
    if (named.object.spec.paused) throw refusal(named, "can't restart paused deployment (run rollout resume first)");
    // With whole seconds, a second restart within the same second would change nothing.
    await patch(session, named, { spec: restartedSpec(new Date().toISOString()) });
    session.print(`${named.displayName} restarted`);
  });
}

export function setPaused(session: Session, args: readonly string[], isPaused: boolean): Promise<number> {
  return forEachNamed(session, args, async (named) => {
    const { kind, spec } = named.object;
    if (kind !== 'Deployment') throw refusal(named, `${isPaused ? 'pausing' : 'resuming'} is not supported`);
    if (Boolean(spec.paused) === isPaused) throw refusal(named, isPaused ? 'is already paused' : 'is not paused');
    await patch(session, named, { spec: { paused: isPaused || null } });
    session.print(`${named.displayName} ${isPaused ? 'paused' : 'resumed'}`);
  });
}

const refusal = ({ object: { kind, metadata } }: Named, cause: string): RolloutError =>
  new RolloutError(`error: ${kind.toLowerCase()}s.apps "${metadata.name}" ${cause}`);
