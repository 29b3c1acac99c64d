/** Performs a case on Kubernetes' own control plane, and stands in for its kubelets. It uses none of the simulator. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreCodes } from '../../../../features/backups/client/cluster/list-items.js';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { pathOf } from '../../../../client/resource-types.js';
import { kindOfObject } from '../../../../schemas/kind-registry.js';
import type { KubeObject, Pod } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { evictionOf, staysOnNode } from '../../../../schemas/workloads/drain-rules.js';
import { deadlineFor, waitFor } from '../../../harness/deadlines.js';
import type { Case, CaseStep } from './generate-case.js';

const PODS = '/api/v1/namespaces/shop/pods';
const BUDGETS = '/apis/policy/v1/namespaces/shop/poddisruptionbudgets';
/** Well above a pod's start, its toleration and the scheduler's back-off. */
const QUIET_MS = 4_000;

const pathTo = (object: KubeObject): string =>
  pathOf(kindOfObject(object)!, object.metadata.namespace, object.metadata.name);
const appOf = (pod: Pod): string => pod.metadata.labels!['app']!;
const readyNow = () => ({ type: 'Ready', status: 'True', lastTransitionTime: formatTime(Date.now()) });

export class RealCluster {
  readonly #pods = new Map<string, Pod>();
  readonly #live = new Set<string>();
  readonly #handled = new Set<string>();
  /** The lowest number of serving pods since the step, by app. */
  readonly #lowest = new Map<string, number>();
  #changedMs = 0;

  constructor(readonly client: ClusterClient) {}

  /** Never resolves. */
  async runKubelets(): Promise<never> {
    setInterval(() => {
      const conditions = [{ ...readyNow(), lastHeartbeatTime: formatTime(Date.now()) }];
      for (const name of this.#live) void this.#patch(`/api/v1/nodes/${name}/status`, { status: { conditions } });
    }, 3_000);
    const input = await this.client.open('GET', `${PODS}?watch=true&timeoutSeconds=86400`);
    for await (const line of createInterface({ input })) {
      const { type, object: pod } = JSON.parse(line) as { type: string; object: Pod };
      this.#changedMs = performance.now();
      if (type === 'DELETED') this.#pods.delete(pod.metadata.uid);
      else this.#pods.set(pod.metadata.uid, pod);
      const app = appOf(pod);
      this.#lowest.set(app, Math.min(this.serving(app).length, this.#lowest.get(app) ?? Number.POSITIVE_INFINITY));
      void this.#act(pod);
    }
    throw new Error('the watch of pods ended');
  }

  apply(body: KubeObject): Promise<unknown> {
    const contentType = 'application/apply-patch+yaml';
    return this.client.json('PATCH', `${pathTo(body)}?fieldManager=test`, { body, contentType });
  }

  async create({ nodes, objects }: Case): Promise<void> {
    for (const body of nodes) {
      await this.client.json('POST', '/api/v1/nodes', { body });
      await this.#patch(pathTo(body), { spec: { taints: null } });
      this.#live.add(body.metadata.name);
    }
    for (const object of objects) await this.apply(object);
    for (const object of objects.filter(({ kind }) => kind !== 'PersistentVolume'))
      await this.#waitFor(pathTo(object), ({ status }) => status.observedGeneration || status.phase === 'Bound');
    await this.#settle();
  }

  async remove({ nodes, objects }: Case): Promise<void> {
    this.#live.clear();
    for (const object of [...objects, ...nodes]) await this.client.json('DELETE', pathTo(object));
    await this.client.json('DELETE', '/apis/apps/v1/namespaces/shop/replicasets');
    do {
      await this.client.json('DELETE', PODS, { body: { gracePeriodSeconds: 0 } });
      await sleep(500);
    } while (this.#pods.size > 0);
  }

  serving(app: string): Pod[] {
    return this.podsOf(app).filter(
      ({ metadata, spec, status }) =>
        !metadata.deletionTimestamp &&
        this.#live.has(spec.nodeName!) &&
        status?.conditions?.some((it) => it.type === 'Ready' && it.status === 'True'),
    );
  }

  podsOf(app: string): Pod[] {
    return [...this.#pods.values()].filter((pod) => appOf(pod) === app);
  }

  /** Returns the harm, as `APP down`, `APP short` (also for a stuck rollout) and `APP blocks`. */
  async perform({ objects, step }: Case): Promise<string[]> {
    const apps = objects.filter(({ apiVersion }) => apiVersion === 'apps/v1');
    const before = await Promise.all(apps.map((app) => this.#measure(app)));
    this.#lowest.clear();
    const blocking = (await this.#performStep(step)).map(appOf);
    const after = await Promise.all(apps.map((app) => this.#measure(app)));
    return apps.flatMap(({ metadata: { name } }, i) => {
      const needed = Math.max(1, Math.min(before[i]!.needed, after[i]!.needed));
      const isDown = (this.#lowest.get(name) ?? needed) < Math.min(needed, before[i]!.ready);
      const isShort = after[i]!.missing > before[i]!.missing || after[i]!.isStuck;
      const harm = [isDown && 'down', isShort && 'short', blocking.includes(name) && 'blocks'];
      return harm.flatMap((word) => (word ? `${name} ${word}` : []));
    });
  }

  async #measure(app: KubeObject) {
    const { metadata, spec, status } = await this.client.get<KubeObject>(pathTo(app));
    const [ready, wanted] = [this.serving(metadata.name).length, spec.replicas ?? this.#live.size];
    const isStuck =
      metadata.generation! > 1 && [ready, status.updatedReplicas, status.replicas].some((n) => n !== wanted);
    const budget = await this.client.get<KubeObject>(`${BUDGETS}/${metadata.name}`).catch(ignoreCodes(404));
    return { ready, missing: wanted - ready, isStuck, needed: budget?.['status'].desiredHealthy ?? 0 };
  }

  /** Returns the pods that block a drain. */
  async #performStep(step: CaseStep): Promise<Pod[]> {
    const drained = step.action === 'drain' ? step.nodes : [];
    const left = () => [...this.#pods.values()].filter((it) => drained.includes(it.spec.nodeName!) && !staysOnNode(it));
    for (const name of drained) await this.#patch(`/api/v1/nodes/${name}`, { spec: { unschedulable: true } });
    if (step.action === 'apply') await this.apply(step.manifest);
    if (step.action === 'delete') await this.client.json('DELETE', pathTo(this.podsOf(step.app)[0]!));
    if (step.action === 'lose') {
      for (const name of step.nodes) this.#live.delete(name);
      for (const name of step.nodes)
        await this.#waitFor(`/api/v1/nodes/${name}`, ({ spec }) => JSON.stringify(spec).includes('NoExecute'));
    }
    const evict = (pod: Pod) =>
      this.client
        .json('POST', `${pathTo(pod)}/eviction`, { body: evictionOf(pod), retry: 'never' })
        .catch(ignoreCodes(404, 409, 429));
    await this.#settle(() => Promise.all(left().map(evict)));
    return left();
  }

  async #settle(retry?: () => Promise<unknown>): Promise<void> {
    const startMs = (this.#changedMs = performance.now());
    for (; performance.now() - this.#changedMs < QUIET_MS; await sleep(500)) {
      if (performance.now() - startMs > deadlineFor(120_000)) throw new Error('the pods do not stop changing');
      await retry?.();
    }
  }

  async #waitFor(where: string, isDone: (object: KubeObject) => unknown): Promise<void> {
    await waitFor(async () => !!isDone(await this.client.get(where)) || sleep(500, false));
  }

  async #act(pod: Pod): Promise<void> {
    const { uid, deletionTimestamp } = pod.metadata;
    const task = `${uid} ${!deletionTimestamp}`;
    if (!this.#live.has(pod.spec.nodeName!) || this.#handled.has(task)) return;
    this.#handled.add(task);
    await sleep(1_000);
    const body = { gracePeriodSeconds: 0, preconditions: { uid } };
    if (deletionTimestamp) await this.client.json('DELETE', pathTo(pod), { body }).catch(ignoreCodes(404, 409));
    else if (this.#pods.has(uid))
      await this.#patch(`${pathTo(pod)}/status`, { status: { phase: 'Running', conditions: [readyNow()] } });
  }

  #patch(where: string, body: object): Promise<unknown> {
    const contentType = 'application/strategic-merge-patch+json';
    return this.client.json('PATCH', where, { body, contentType }).catch(ignoreCodes(404));
  }
}
