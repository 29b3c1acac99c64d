/** `rollout history`, `undo` and `restart`. As in kubectl, the last two patch the pod template. */
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { ControllerRevision, KubeObject, ReplicaSet } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { shownName } from '../../../client/resource-types.js';
import { restartedSpec, type Revision, revisionsOf, rollbackPatch } from '../../../schemas/workloads/revisions.js';
import { hasRollouts } from '../../../schemas/workloads/rollout-progress.js';
import type { Session } from '../../../client/session.js';
import { columnsOf } from '../../output/table.js';
import { stdout } from '../../../server/process/terminal.js';

interface Named {
  /** For example `deployment.apps/web`. */
  readonly displayName: string;
  readonly path: string;
  readonly object: KubeObject;
}

async function* namedBy({ client, types, at }: Session, args: readonly string[]): AsyncIterable<Named> {
  for (const { type, names } of types.targets(args)) {
    if (!hasRollouts(type.kind) || names.length === 0)
      throw new Error('error: specify a deployment, daemonset or statefulset, for example deployment/web');
    for (const name of names) {
      const path = at(type, name);
      yield { displayName: shownName(type, name), path, object: await client.get<KubeObject>(path) };
    }
  }
}

/** Newest first. */
async function listRevisions({ client, types, at }: Session, workload: KubeObject): Promise<Revision[]> {
  const type = types.requireForObject('apps/v1', workload.kind === 'Deployment' ? 'ReplicaSet' : 'ControllerRevision');
  const { items } = await client.get<{ items: (ReplicaSet | ControllerRevision)[] }>(at(type));
  return revisionsOf(workload, items);
}

/** Applies a JSON patch or a strategic merge patch, and returns whether the object's generation changed. */
async function patch({ client }: Session, { path, object }: Named, body: object): Promise<boolean> {
  const contentType = `application/${Array.isArray(body) ? 'json' : 'strategic-merge'}-patch+json`;
  const { metadata } = await client.json<KubeObject>('PATCH', path, { body, contentType });
  return metadata.generation !== object.metadata.generation;
}

export async function history(session: Session, args: readonly string[]): Promise<number> {
  for await (const { displayName, object } of namedBy(session, args)) {
    const revisions = (await listRevisions(session, object)).toReversed();
    const rows = revisions.map(({ number, changeCause = '<none>' }) => [String(number), changeCause]);
    stdout.lines([displayName, ...columnsOf([['REVISION', 'CHANGE-CAUSE'], ...rows]), '']);
  }
  return 0;
}

/** A `toRevision` of 0 means the previous revision. */
export async function undo(session: Session, args: readonly string[], toRevision: number): Promise<number> {
  for await (const named of namedBy(session, args)) {
    const revisions = await listRevisions(session, named.object);
    const chosen = toRevision === 0 ? revisions[1] : revisions.find(({ number }) => number === toRevision);
    if (!chosen && toRevision === 0) throw new Error('error: no last revision to roll back to');
    if (!chosen) throw new Error(`error: unable to find specified revision ${toRevision} in history`);
    const isCurrent = deepEqual(chosen.template, named.object.spec.template);
    const isChanged = !isCurrent && (await patch(session, named, rollbackPatch(named.object, chosen)));
    const skipped = `skipped rollback (current template already matches revision ${chosen.number})`;
    session.print(`${named.displayName} ${isChanged ? 'rolled back' : skipped}`);
  }
  return 0;
}

export async function restart(session: Session, args: readonly string[]): Promise<number> {
  for await (const named of namedBy(session, args)) {
    await patch(session, named, { spec: restartedSpec(formatTime(Date.now())) });
    session.print(`${named.displayName} restarted`);
  }
  return 0;
}
