/** Decides what a rollback writes and deletes. Pure. */
import type { Container, KubeObject } from '../../schemas/meta/object.js';
import { anonymousClaimName, hashOf } from '../../schemas/stacks/object-names.js';
import type { Manifest } from '../convert/conversion.js';
import { claimsHelmTrust } from './forged-objects.js';
import { type Change, changesFor, type History, type Revision, servicesOf, without } from './revisions.js';
import { CLAIM, type Kind, STACK_KINDS } from './stack-api.js';
import { belongsTo, idOf, isExternal, isWorkload, serviceOf } from './stack-objects.js';
import { ServiceTies } from './tied-services.js';
import { templateOf } from './stamp-workloads.js';
import { areImagePathsKnown, imagePathsOf, referencedIds, withPodSpec, writesData } from './template-references.js';
import { replicaMountsOf } from '../../schemas/stacks/undeclared-volumes.js';
import { applyMergePatch } from '../../schemas/patch/merge-patch.js';
import { completedPatch } from '../../schemas/stacks/service-actions.js';

export interface RolledBackService {
  readonly name: string;
  /** A one-off service that had finished, such as a migration, is not run again. */
  readonly change: 'rolled back' | 'restored' | 'removed' | 'not run again';
  /** Its earlier version starts on data that the later one may have migrated. */
  readonly hasData: boolean;
}

export interface RestoredObject {
  readonly object: Manifest;
  readonly live: KubeObject | undefined;
  /** The earlier state of shared Secrets and ConfigMaps that stay as they are. The workload gets copies of these. */
  readonly copied: readonly Manifest[];
  /** A Deployment that had run once, and is restored without replicas. */
  readonly wasFinished?: boolean;
}

export interface RollbackPlan {
  /** The time of the newest deployment that is undone. */
  readonly deployedAt: string;
  readonly services: readonly RolledBackService[];
  readonly restored: readonly RestoredObject[];
  readonly removed: readonly KubeObject[];
  /** Services that stay as they are, although the earlier versions need their earlier domains, ports or networks. */
  readonly tied: readonly string[];
  /** Afterwards. */
  readonly history: History;
}

type Live = ReadonlyMap<string, KubeObject>;

/**
 * Undoes the last deployment, or else the last change of each of `services`. `objects` are all of `STACK_KINDS` in the
 * namespace. Throws if that is impossible.
 */
export function planRollback(
  stack: string,
  history: History,
  objects: readonly KubeObject[],
  services: readonly string[] = [],
): RollbackPlan {
  const live = new Map(objects.map((object) => [idOf(object), object]));
  const targets = findTargets(stack, history, services);
  const parts = [...targets].map(([revision, names]) =>
    planPart(stack, revision, names, live, revision === history[0]),
  );
  const left = history.flatMap((revision) => {
    const rest = targets.has(revision) ? without(revision, targets.get(revision)!) : revision;
    return rest.changes.length > 0 ? rest : [];
  });
  const own = objects.filter((object) => belongsTo(stack, object));
  const tied = [...targets].flatMap(([{ changes }, names]) =>
    new ServiceTies(changes, own).extend(names).slice(names.length),
  );
  return {
    tied: [...new Set(tied)],
    deployedAt: history.find((revision) => targets.has(revision))!.deployedAt,
    services: parts.flatMap((part) => part.services),
    restored: parts.flatMap(({ restored }) => restored),
    removed: parts.flatMap(({ removed }) => removed),
    history: left,
  };
}

function findTargets(stack: string, history: History, services: readonly string[]): Map<Revision, string[]> {
  const fail = (what: string): never => {
    throw new Error(`${what} has no earlier version to roll back to: deploy the earlier Compose file instead`);
  };
  const last = history[0] ?? fail(`stack ${stack}`);
  if (services.length === 0) return new Map([[last, servicesOf(last.changes)]]);
  return Map.groupBy(
    new Set(services),
    (name) => history.find(({ changes }) => servicesOf(changes).includes(name)) ?? fail(`service ${name}`),
  );
}

function planPart(
  stack: string,
  revision: Revision,
  names: readonly string[],
  live: Live,
  isLast: boolean,
): Pick<RollbackPlan, 'services' | 'restored' | 'removed'> {
  const isWhole = isLast && without(revision, names).changes.length === 0;
  const all = changesFor(revision, names).filter(({ id }) => !live.has(id) || !isExternal(live.get(id)!));
  const finished = all.filter(({ wasFinished, before }) => wasFinished && before?.kind === 'Job');
  const untouched = all.filter(({ id, service }) => !isWhole && !service && live.has(id));
  const changes = all.filter((change) => !finished.includes(change) && !untouched.includes(change));
  for (const change of changes) checkChange(stack, change, live);
  const workloadOf = (name: string | undefined) =>
    [...live.values()].find((one) => isWorkload(one) && belongsTo(stack, one) && serviceOf(one) === name);
  const restored = changes.flatMap(({ id, service, before, wasFinished }): RestoredObject[] => {
    if (!before) return [];
    if (!isWorkload(before)) return [{ object: before, live: live.get(id), copied: [] }];
    const copied = untouched.flatMap((one) => (referencedIds(before).includes(one.id) && one.before) || []);
    const object = withMovedData(before, workloadOf(service), live);
    return [{ object: wasFinished ? asFinished(object) : object, live: live.get(id), copied, wasFinished }];
  });
  // The later version of a finished Job may still be running, or failing again and again.
  const removed = [...changes.filter(({ before }) => !before), ...finished].flatMap(({ id }) => live.get(id) ?? []);
  const services = names.map((name): RolledBackService => {
    if (all.some(({ service, wasFinished }) => service === name && wasFinished))
      return { name, change: 'not run again', hasData: false };
    const current = workloadOf(name);
    const earlier = restored.find(({ object }) => isWorkload(object) && serviceOf(object) === name)?.object;
    if (earlier)
      return {
        name,
        change: current ? 'rolled back' : 'restored',
        hasData: [earlier, current ?? earlier].some((one) => writesData(one) || !areImagePathsKnown(one)),
      };
    return { name, change: !current || removed.includes(current) ? 'removed' : 'rolled back', hasData: false };
  });
  return { services, restored, removed: removed.filter((one) => one.kind !== CLAIM && belongsTo(stack, one)) };
}

const asFinished = (workload: Manifest): Manifest =>
  applyMergePatch(workload, completedPatch(workload as unknown as KubeObject)) as Manifest;

function checkChange(stack: string, { id, service, before, isCollected }: Change, live: Live): void {
  if (!before) return;
  const refuse = (cause: string) =>
    new Error(`cannot roll back, because ${cause}: deploy the earlier Compose file instead`);
  // A user who may write Secrets can forge a revision, and must not get more than a stack's objects from it.
  if (idOf(before) !== id || before.kind === CLAIM || !STACK_KINDS.includes(before.kind as Kind))
    throw refuse(`the record of ${id} is damaged`);
  if (claimsHelmTrust(before)) throw refuse(`${id} is a record of a Helm release`);
  if (live.has(id) && !belongsTo(stack, live.get(id)!)) throw refuse(`${id} does not belong to this stack`);
  if (isCollected) throw refuse(`the earlier build of service ${service} has been deleted`);
  for (const { persistentVolumeClaim: claim } of (isWorkload(before) && templateOf(before).spec!.volumes) || [])
    if (claim && !live.has(`${CLAIM}/${claim.claimName}`))
      throw refuse(`the volume ${claim.claimName} of service ${service} has been deleted`);
}

/** A deployment moves the data of an image's VOLUME into a claim. The earlier version must find it there. */
function withMovedData(before: Manifest, current: KubeObject | undefined, live: Live): Manifest {
  if (before.kind === 'DaemonSet' || ((before['spec'] as { replicas?: number }).replicas ?? 1) > 1) return before;
  const spec = templateOf(before).spec!;
  const [{ volumeMounts = [], ...main }, ...others] = spec.containers as [Container, ...Container[]];
  const unclaimed = replicaMountsOf(spec).map(({ mountPath }) => mountPath);
  const paths = new Set([...imagePathsOf(before), ...imagePathsOf(current ?? before), ...unclaimed]);
  const moved = [...paths]
    .filter((path) => unclaimed.includes(path) || !volumeMounts.some(({ mountPath }) => mountPath === path))
    .map((mountPath) => ({
      name: `moved-${hashOf(mountPath)}`,
      mountPath,
      claimName: anonymousClaimName(serviceOf(before)!, mountPath),
    }))
    .filter(({ claimName }) => live.has(`${CLAIM}/${claimName}`));
  if (moved.length === 0) return before;
  const kept = volumeMounts.filter(({ mountPath }) => !moved.some((one) => one.mountPath === mountPath));
  return withPodSpec(before, {
    ...spec,
    containers: [
      { ...main, volumeMounts: [...kept, ...moved.map(({ name, mountPath }) => ({ name, mountPath }))] },
      ...others,
    ],
    volumes: [
      ...(spec.volumes ?? []),
      ...moved.map(({ name, claimName }) => ({ name, persistentVolumeClaim: { claimName } })),
    ],
  });
}
