/**
 * Checks pods across a data loss: those whose binding was lost keep running on their nodes, and controllers redo their
 * lost work.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import { aDeployment, aPod } from '../../../../harness/fixtures/a-workload.js';
import type { RunScene } from '../chaos-run.js';
import type { Json } from '../../../../harness/cluster/api-client.js';
import { identityOf, podsPath, readyPods } from '../../../../harness/cluster/ready-pods.js';

const replicas = 20;
const perLoss = 6;
const namespace = 'by-hand';
const handPath = `/api/v1/namespaces/${namespace}/pods`;
const runMaxMs = 60_000;

export interface PodsAtMoment {
  readonly deployed: Record<string, unknown>;
  readonly ran: Record<string, unknown>;
  readonly deleted: ReadonlySet<string>;
}

/** Manages pods that only the test binds, so that the time of each binding is known. */
export class TailPods {
  #losses = 0;

  constructor(private readonly scene: RunScene) {}

  async start(): Promise<void> {
    const client = this.scene.traffic.own;
    const web = aDeployment('web', { replicas });
    await succeeded(() => client.request('POST', '/apis/apps/v1/namespaces/default/deployments', web));
    const metadata = { name: namespace };
    await succeeded(() =>
      client.request('POST', '/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata }),
    );
    await readyPods(client, replicas);
  }

  /** Creates pending pods, before the point to which the store is rolled back. */
  async wait(): Promise<string[]> {
    const client = this.scene.traffic.own;
    const loss = ++this.#losses;
    const names = Array.from({ length: perLoss }, (_, i) => `hand-${loss}-${i}`);
    await Promise.all(
      names.map((name) =>
        succeeded(() => client.request('POST', handPath, aPod(name, { pod: { schedulerName: 'by-hand' } }))),
      ),
    );
    return names;
  }

  /** Binds the pods to different nodes, and returns their identities once they are running. */
  async run(names: readonly string[]): Promise<Record<string, unknown>> {
    const client = this.scene.traffic.own;
    const { body } = await succeeded(() => client.request('GET', '/api/v1/nodes'));
    const nodes: string[] = body.items.map(({ metadata }: Json) => metadata.name);
    await Promise.all(
      names.map((name, i) => {
        const node = nodes[(i + this.#losses) % nodes.length]!;
        const target = { kind: 'Node', name: node };
        const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target };
        return succeeded(() => client.request('POST', `${handPath}/${name}/binding`, binding));
      }),
    );
    return this.#running(names);
  }

  /** Deletes one of the Deployment's pods, so that its controller replaces it. */
  async deleteOne(): Promise<string> {
    const client = this.scene.traffic.own;
    const [name] = Object.keys(await readyPods(client, replicas));
    await succeeded(() => client.request('DELETE', `${podsPath}/${name}`));
    return name!;
  }

  /**
   * Checks the pods after the loss. `deployed` holds the Deployment's pods at the rollback point, and `ran` the pods
   * bound after it.
   */
  async judge({ deployed, ran, deleted }: PodsAtMoment): Promise<void> {
    const { traffic, verdict } = this.scene;
    const again = await this.#running(Object.keys(ran));
    verdict.saw('pods bound again where they run');
    if (!isDeepStrictEqual(again, ran))
      verdict.broken(
        'running pods are bound again and not duplicated',
        `${JSON.stringify(ran)} → ${JSON.stringify(again)}`,
      );
    const after = await readyPods(traffic.own, replicas);
    verdict.saw('existing pods');
    for (const [name, identity] of Object.entries(deployed))
      if (!deleted.has(name) && !isDeepStrictEqual(after[name], identity))
        verdict.broken('no pod is affected', `${name}: ${JSON.stringify(identity)} → ${JSON.stringify(after[name])}`);
  }

  async #running(names: readonly string[]): Promise<Record<string, unknown>> {
    for (const end = Date.now() + runMaxMs; ; await pause(50)) {
      const { body } = await succeeded(() => this.scene.traffic.own.request('GET', handPath));
      const ready = body.items.filter(
        ({ metadata, status }: Json) => names.includes(metadata.name) && status?.containerStatuses?.[0]?.ready,
      );
      if (ready.length === names.length) return Object.fromEntries(ready.map(identityOf));
      if (Date.now() > end)
        throw new Error(
          `${ready.length} of ${names.join(', ')} run: ${JSON.stringify(body.items.map(({ metadata, spec, status }: Json) => [metadata.name, spec.nodeName, status?.phase]))}`,
        );
    }
  }
}

export const deploymentPods = (scene: RunScene) => readyPods(scene.traffic.own, replicas);
