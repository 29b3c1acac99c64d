/**
 * Checks the writes of controllers against what they could see when they reconciled. No rollout may exceed its limits
 * in either direction.
 */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import {
  type Deployment,
  type KubeObject,
  keyOfObject,
  type Node,
  type Pod,
  type ReplicaSet,
} from '../../schemas/meta/object.js';
import { DeploymentJudge, ReplicaJudge } from './rollout-judge.js';
import { withinBounds } from './scaler-judge.js';
import { DaemonJudge, StatefulJudge } from './set-judge.js';
import type { World } from '../../simulator/world/world.js';

/**
 * Checks the operations for which it has a method. Each method returns why the operation is not allowed, or undefined.
 */
export interface Judge {
  create?(draft: KubeObject): string | undefined;
  replace?(object: KubeObject): string | undefined;
  remove?(object: KubeObject): string | undefined;
}

interface Judged {
  readonly type: string;
  /** The resource type that the controller creates. */
  readonly dependents: string;
  judge(owner: KubeObject, dependents: readonly KubeObject[], nodes: readonly Node[]): Judge;
}

const AUTOSCALER = 'horizontal-pod-autoscaler';

const judgedControllers: Readonly<Record<string, Judged>> = {
  'deployment-controller': {
    type: 'deployments.apps',
    dependents: 'replicasets.apps',
    judge: (owner: Deployment, sets: readonly ReplicaSet[]) => new DeploymentJudge(owner, sets),
  },
  'replicaset-controller': {
    type: 'replicasets.apps',
    dependents: 'pods',
    judge: (owner: ReplicaSet, pods: readonly Pod[]) => new ReplicaJudge(owner, pods),
  },
  'replication-controller': {
    type: 'replicationcontrollers',
    dependents: 'pods',
    judge: (owner: ReplicaSet, pods: readonly Pod[]) => new ReplicaJudge(owner, pods),
  },
  'daemon-set-controller': {
    type: 'daemonsets.apps',
    dependents: 'pods',
    judge: (owner, pods: readonly Pod[], nodes) => new DaemonJudge(owner, pods, nodes),
  },
  'statefulset-controller': {
    type: 'statefulsets.apps',
    dependents: 'pods',
    judge: (owner, pods: readonly Pod[]) => new StatefulJudge(owner, pods),
  },
};

/** Wraps a client so that it checks one reconcile of a key. */
type Judging = (key: string, client: ResourceClient) => ResourceClient;

/** Wraps a controller so that each reconcile is checked. */
export function judged(controller: Controller, caches: ResourceCaches, world: World): Controller {
  const { name, component, home, concurrency } = controller;
  const kind = judgedControllers[name];
  const judging = name === AUTOSCALER ? ofAutoscalers(caches, world) : kind && ofOwners(kind, caches, world);
  if (!judging) return controller;
  return {
    name,
    component,
    home,
    concurrency,
    start: (context) => controller.start(context),
    stop: () => controller.stop?.(),
    reconcile: (key, client) => controller.reconcile(key, judging(key, client)),
  };
}

function ofAutoscalers(caches: ResourceCaches, world: World): Judging {
  return (key, client) => {
    const autoscaler = caches.loaded('horizontalpodautoscalers.autoscaling')?.get(key)?.object;
    return autoscaler ? withinBounds(client, autoscaler, world) : client;
  };
}

function ofOwners(kind: Judged, caches: ResourceCaches, world: World): Judging {
  const { type, dependents } = kind;
  // The DaemonSet controller sees most pods only as summaries.
  const all = (of: string) => (caches.loaded(of)?.withSummaries ?? caches.loaded(of))?.list() ?? [];
  return (key, client) => {
    const owner = caches.loaded(type)?.get(key)?.object;
    if (!owner) return client;
    const [entries, nodes] = [all(dependents), all('nodes')];
    // Computed lazily, because most reconciles write nothing and parsing is slow.
    const judgement = once(() => {
      const seen = entries.map(({ object }) => object).filter((object) => isOwnedBy(object, owner));
      return {
        seen,
        judge: kind.judge(
          owner,
          seen,
          nodes.map(({ object }) => object as Node),
        ),
      };
    });
    return watched(client, dependents, judgement, world);
  };
}

const isOwnedBy = ({ metadata }: KubeObject, owner: KubeObject): boolean =>
  metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) ?? false;

function once<T>(make: () => T): () => T {
  let made: { readonly it: T } | undefined;
  return () => (made ??= { it: make() }).it;
}

interface Judgement {
  readonly seen: readonly KubeObject[];
  readonly judge: Judge;
}

function watched(client: ResourceClient, of: string, judgement: () => Judgement, world: World): ResourceClient {
  const whyNot = (method: string | symbol, about: unknown): string | undefined => {
    const { seen, judge } = judgement();
    if (method === 'create') return judge.create?.(about as KubeObject);
    if (method === 'replace') return judge.replace?.(about as KubeObject);
    const object = method === 'delete' && seen.find((one) => keyOfObject(one) === about);
    return object ? judge.remove?.(object) : undefined;
  };
  return new Proxy(client, {
    get(target, method) {
      const member = Reflect.get(target, method, target) as unknown;
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => {
        const [type, about, options] = args as [unknown, unknown, { dryRun?: boolean } | undefined];
        const why = type === of && !options?.dryRun ? whyNot(method, about) : undefined;
        if (why) {
          const key = typeof about === 'string' ? about : keyOfObject(about as KubeObject);
          world.broken('a rollout keeps its limits', `${String(method)} ${key}: ${why}`);
        }
        return Reflect.apply(member, target, args) as unknown;
      };
    },
  });
}
