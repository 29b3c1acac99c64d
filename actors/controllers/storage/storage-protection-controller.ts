/**
 * Delays the deletion of claims that pods use, of bound volumes and of their attributes classes while they are in use:
 * https://kubernetes.io/docs/concepts/storage/persistent-volumes/#storage-object-in-use-protection.
 */
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import {
  CLAIM_PROTECTION,
  VOLUME_PROTECTION,
  ATTRIBUTES_CLASS_PROTECTION,
  ATTRIBUTES_CLASSES,
} from '../../../schemas/kinds/storage/storage-admission.js';
import { keyOf, type KubeObject, type ObjectKey, type Pod, type OwnershipInfo } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { objectsView } from '../object-view.js';
import { unlessGone } from '../write-errors.js';
import { CLAIMS, VOLUMES } from './volume-views.js';

/** A pod that uses claims. */
export interface ClaimUser {
  readonly pod: { readonly namespace: string; readonly name: string; readonly uid: string };
  readonly claims: readonly ObjectKey[];
  readonly node: string;
  /** The pod is Succeeded or Failed. */
  readonly hasTerminated: boolean;
}

/**
 * Whether the pod has stopped and only waits for its dependents to be deleted. Those include its ephemeral claims,
 * which must not wait for the pod in turn.
 */
const isShutDown = ({ metadata }: KubeObject): boolean =>
  metadata.deletionTimestamp !== undefined && metadata.deletionGracePeriodSeconds === 0;

/** Only bound pods: an unbound pod cannot start with a terminating claim. The `claim` index uses the claim's key. */
export const usersView: ViewSpec<ClaimUser> = {
  type: 'pods',
  readsSummaries: true,
  concerns: (_, fields) => Boolean(fields['spec.nodeName']),
  project(object) {
    const { spec, status } = object as Pod;
    const used = claimsOf(object as Pod).filter(({ isEphemeral }) => !(isEphemeral && isShutDown(object)));
    const claims = used.map(({ key }) => key);
    if (claims.length === 0) return undefined;
    const { namespace = '', name, uid } = object.metadata;
    const pod = { namespace, name, uid };
    return { pod, claims, node: spec.nodeName ?? '', hasTerminated: isTerminalPhase(status?.phase) };
  },
  indexes: { claim: ({ claims }) => claims },
};

const boundVolumesView: ViewSpec<true> = {
  type: VOLUMES,
  project: ({ status }: KubeObject) => (status?.phase === 'Bound' ? true : undefined),
};

/** Protects the objects of one type with a finalizer. */
abstract class ProtectionController implements Controller {
  abstract readonly name: string;
  readonly concurrency = 10;
  #objects!: View<OwnershipInfo>;

  constructor(
    private readonly type: string,
    private readonly finalizer: string,
  ) {}

  async start(context: ControllerContext): Promise<void> {
    this.#objects = await context.views.of(objectsView(this.type));
    await this.follow(context);
    context.watch(this.#objects, (_, key) => [key]);
  }

  /** Opens the view of users, and enqueues the objects that a changed user refers to. */
  protected abstract follow(context: ControllerContext): Promise<void>;
  /** Must take into account everything that was committed before the call. */
  protected abstract isUsed(key: ObjectKey): Promise<boolean>;

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const object = this.#objects.get(key);
    if (!object) return done;
    const { uid, deletionTimestamp, finalizers = [] } = object;
    const isKept = finalizers.includes(this.finalizer);
    const isWanted = deletionTimestamp === undefined || (isKept && (await this.isUsed(key)));
    if (isKept === isWanted) return done;
    await unlessGone(
      client.update(this.type, key, uid, ({ metadata, ...rest }) => {
        const others = (metadata.finalizers ?? []).filter((name) => name !== this.finalizer);
        return {
          ...rest,
          metadata: { ...metadata, finalizers: isWanted ? [...others, this.finalizer] : others },
        } as KubeObject;
      }),
    );
    return done;
  }
}

interface ClaimCopy {
  readonly key: ObjectKey;
  readonly original: ObjectKey;
}

/** In a namespace for sites, pods mount the copies of a claim, which are deleted with it. */
const copiesView: ViewSpec<ClaimCopy> = {
  type: CLAIMS,
  project({ metadata: { namespace, ownerReferences } }, key) {
    const owner = ownerReferences?.find(({ controller, kind }) => controller && kind === 'PersistentVolumeClaim');
    return owner && { key, original: keyOf(namespace, owner.name) };
  },
  indexes: { original: ({ original }) => [original] },
};

export class ClaimProtectionController extends ProtectionController {
  readonly name = 'pvc-protection-controller';
  readonly home = podsHome;
  #users!: View<ClaimUser>;
  #copies!: View<ClaimCopy>;

  constructor() {
    super(CLAIMS, CLAIM_PROTECTION);
  }

  protected async follow(context: ControllerContext): Promise<void> {
    this.#users = await context.views.of(usersView);
    this.#copies = await context.views.of(copiesView);
    context.watch(this.#users, ({ claims }) => [
      ...claims,
      ...claims.flatMap((key) => this.#copies.get(key)?.original ?? []),
    ]);
    context.watch(this.#copies, ({ original }) => [original]);
  }

  protected async isUsed(key: ObjectKey): Promise<boolean> {
    await this.#users.fresh();
    return [{ key }, ...this.#copies.by('original', key)].some((one) => !this.#users.by('claim', one.key).next().done);
  }
}

export class VolumeProtectionController extends ProtectionController {
  readonly name = 'pv-protection-controller';
  #bound!: View<true>;

  constructor() {
    super(VOLUMES, VOLUME_PROTECTION);
  }

  protected async follow(context: ControllerContext): Promise<void> {
    this.#bound = await context.views.of(boundVolumesView);
    context.watch(this.#bound, (_, key) => [key]);
  }

  protected async isUsed(key: ObjectKey): Promise<boolean> {
    await this.#bound.fresh();
    return this.#bound.get(key) !== undefined;
  }
}

/** The VolumeAttributesClasses that a claim or a volume has, or is changing to. */
function classUsersView(type: string): ViewSpec<readonly string[]> {
  return {
    type,
    project({ spec, status }: KubeObject) {
      const target = status?.modifyVolumeStatus?.targetVolumeAttributesClassName;
      const names = [spec?.volumeAttributesClassName, status?.currentVolumeAttributesClassName, target].filter(Boolean);
      return names.length > 0 ? names : undefined;
    },
    indexes: { class: (names) => [...new Set(names)] },
  };
}

const classUsersViews = [CLAIMS, VOLUMES].map(classUsersView);

export class AttributesClassProtectionController extends ProtectionController {
  readonly name = 'volumeattributesclass-protection-controller';
  #users: readonly View<readonly string[]>[] = [];

  constructor() {
    super(ATTRIBUTES_CLASSES, ATTRIBUTES_CLASS_PROTECTION);
  }

  protected async follow(context: ControllerContext): Promise<void> {
    this.#users = await Promise.all(classUsersViews.map((view) => context.views.of(view)));
    for (const users of this.#users) context.watch(users, (names) => names);
  }

  protected async isUsed(name: ObjectKey): Promise<boolean> {
    await Promise.all(this.#users.map((users) => users.fresh()));
    return this.#users.some((users) => !users.by('class', name).next().done);
  }
}
