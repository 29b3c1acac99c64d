/** A workload's revision history: from ReplicaSets for a Deployment, and from ControllerRevisions for other kinds. */
import type { ApiObject, Session } from '../../../client/session.js';

export interface Revision {
  readonly number: number;
  /** The `kubernetes.io/change-cause` annotation, if set. */
  readonly cause: string | undefined;
  readonly template: any;
}

const CAUSE = 'kubernetes.io/change-cause';
const NUMBER = 'deployment.kubernetes.io/revision';
const HASH = 'pod-template-hash';

/** Returns the revisions, oldest first. */
export async function revisionsOf(session: Session, owner: ApiObject): Promise<readonly Revision[]> {
  const { client, types, at } = session;
  const isDeployment = owner.kind === 'Deployment';
  const type = types.requireForObject('apps/v1', isDeployment ? 'ReplicaSet' : 'ControllerRevision');
  const { items } = await client.get<{ readonly items: readonly ApiObject[] }>(at(type));
  const own = items.filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid));
  return own.map(isDeployment ? fromReplicaSet : fromControllerRevision).toSorted((a, b) => a.number - b.number);
}

function fromReplicaSet({ metadata: { annotations = {} }, spec }: ApiObject): Revision {
  const { [HASH]: _, ...labels } = spec.template.metadata?.labels ?? {};
  const template = { ...spec.template, metadata: { ...spec.template.metadata, labels } };
  return { number: Number(annotations[NUMBER] ?? 0), cause: annotations[CAUSE], template };
}

function fromControllerRevision({ metadata, revision, data }: ApiObject): Revision {
  const { template } = (data as { readonly spec: { readonly template: object } }).spec;
  return { number: Number(revision), cause: metadata.annotations?.[CAUSE], template };
}

/** Returns the revision with that number, or the previous revision for 0. Throws kubectl's error if there is none. */
export function chosenRevision(revisions: readonly Revision[], number: number): Revision {
  const chosen = number === 0 ? revisions.at(-2) : revisions.find((revision) => revision.number === number);
  if (chosen) return chosen;
  throw new Error(
    number === 0
      ? 'error: no last revision to roll back to'
      : `error: unable to find specified revision ${number} in history`,
  );
}
