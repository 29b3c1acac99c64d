/** `rollout history`, `undo` and `restart`. As in kubectl, the last two patch the pod template. */
import { formatTime } from '../../../schemas/meta/time.js';
import { shownName } from '../../../client/resource-types.js';
import { chosenRevision, revisionsOf } from './revisions.js';
import { hasRollouts } from './rollout-progress.js';
import type { ApiObject, Session } from '../../../client/session.js';
import { columnsOf } from '../../output/table.js';
import { stdout } from '../../../server/process/terminal.js';

interface Named {
  /** For example `deployment.apps/web`. */
  readonly displayName: string;
  readonly path: string;
  readonly object: ApiObject;
}

async function* namedBy({ client, types, at }: Session, args: readonly string[]): AsyncIterable<Named> {
  for (const { type, names } of types.targets(args)) {
    if (!hasRollouts(type.kind) || names.length === 0)
      throw new Error('error: specify a deployment, daemonset or statefulset, for example deployment/web');
    for (const name of names) {
      const path = at(type, name);
      yield { displayName: shownName(type, name), path, object: await client.get<ApiObject>(path) };
    }
  }
}

/** Applies a strategic merge patch, and returns whether the object's generation changed. */
async function patch({ client }: Session, { path, object }: Named, body: object): Promise<boolean> {
  const contentType = 'application/strategic-merge-patch+json';
  const { metadata } = await client.json<ApiObject>('PATCH', path, { body, contentType });
  return metadata.generation !== object.metadata.generation;
}

export async function history(session: Session, args: readonly string[]): Promise<number> {
  for await (const { displayName, object } of namedBy(session, args)) {
    const rows = (await revisionsOf(session, object)).map(({ number, cause = '<none>' }) => [String(number), cause]);
    stdout.lines([displayName, ...columnsOf([['REVISION', 'CHANGE-CAUSE'], ...rows]), '']);
  }
  return 0;
}

/** A `toRevision` of 0 means the previous revision. */
export async function undo(session: Session, args: readonly string[], toRevision: number): Promise<number> {
  for await (const named of namedBy(session, args)) {
    const { number, cause = null, template } = chosenRevision(await revisionsOf(session, named.object), toRevision);
    // A Deployment copies its change cause to the revision, so restore it. ControllerRevisions keep their own.
    const annotations = named.object.kind === 'Deployment' ? { 'kubernetes.io/change-cause': cause } : {};
    const spec = { template: { ...template, $patch: 'replace' } };
    const isChanged = await patch(session, named, { metadata: { annotations }, spec });
    const skipped = `skipped rollback (current template already matches revision ${number})`;
    session.print(`${named.displayName} ${isChanged ? 'rolled back' : skipped}`);
  }
  return 0;
}

export async function restart(session: Session, args: readonly string[]): Promise<number> {
  for await (const named of namedBy(session, args)) {
    const annotations = { 'kubectl.kubernetes.io/restartedAt': formatTime(Date.now()) };
    await patch(session, named, { spec: { template: { metadata: { annotations } } } });
    session.print(`${named.displayName} restarted`);
  }
  return 0;
}
