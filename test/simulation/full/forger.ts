/**
 * A malicious client with an agent's permissions. It can publish only on its node's subject, and its forged messages
 * must change nothing that belongs to another node.
 */
import { NoResponderError, AskTimeoutError } from '../../../bus/bus.js';
import { nodeUpSubject } from '../../../bus/subjects.js';
import { StatusError } from '../../../schemas/errors.js';
import type { ReportOutcome } from '../../../schemas/messages/node-link.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import type { FullAudit } from './full-audit.js';

const BUDGET_MS = 5_000;

export class Forger {
  readonly #life: SimProcess;
  readonly #random: SeededRandom;

  constructor(
    private readonly world: World,
    private readonly bus: FaultyBus,
    private readonly audit: FullAudit,
  ) {
    this.#life = world.life('forger');
    this.#random = world.random('forger');
  }

  /** Sends one forged message with the permissions of this node's agent. */
  async lie(node: string): Promise<void> {
    const pods = [...this.audit.history.current('pods').values()].map(({ object }) => object as Pod);
    const others = pods.filter(({ spec }) => spec.nodeName !== undefined && spec.nodeName !== node);
    if (others.length === 0) return;
    const { metadata, spec } = this.#random.pick(others);
    const { namespace = '', name, uid } = metadata;
    const key = `${namespace}/${name}`;
    const request = { class: '', cpuMillis: 0, memoryBytes: 0, others: {}, tolerations: [], hostPorts: [] };
    const guard = { name: 'auctioneer/main', value: '0.1.forged' };
    const reported = { namespace, name, uid, status: { phase: 'Failed' } };
    const [method, message] = this.#random.pick<[string, object]>([
      ['award', { request, pods: [{ key, uid, node }], guard }],
      ['bindOutside', { request, key, uid, node }],
      ['takeBack', { key, uid, node, storeGeneration: 0 }],
      ['bind', { uid, node, guards: [] }],
      ['report', { reports: [reported] }],
      ['podGone', { namespace, name, uid }],
      ['getSecret', { namespace, name: 'nobody-mentions-it' }],
      ['claimedVolume', { namespace, claim: 'data', pod: { name, uid } }],
    ]);
    const isTaken = await this.#ask(node, method, message);
    this.audit.count('lie');
    const now = this.audit.pod(uid);
    const isHarmed = now !== undefined && now.spec.nodeName === node && spec.nodeName !== node;
    if (isTaken || isHarmed)
      this.world.broken(
        'a forged message changes nothing',
        `${node} said ${method} of ${key}, bound to ${spec.nodeName}`,
      );
  }

  /** Returns true if the message was accepted. */
  async #ask(node: string, method: string, message: object): Promise<boolean> {
    const id = this.#random.uuid();
    const ask = { id, address: `node-link/${node}`, method, message, budgetMs: BUDGET_MS, from: 'system' as const };
    try {
      const answer = (await this.bus.of(this.#life).ask(nodeUpSubject(node), ask)) as
        | { outcomes?: readonly ReportOutcome[] }
        | undefined;
      if (method === 'report') return answer?.outcomes?.[0]?.kind === 'ok';
      // A pod that was deleted in the meantime cannot be affected.
      return method !== 'podGone';
    } catch (error) {
      if (error instanceof StatusError || error instanceof NoResponderError || error instanceof AskTimeoutError)
        return false;
      throw error;
    }
  }
}
