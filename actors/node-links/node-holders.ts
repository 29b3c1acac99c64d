/** Decides which agent holds a Node if several machines claim it (schemas/messages/node-identity.ts). */
import { isIP } from 'node:net';
import { nodeHolderSubject } from '../../bus/subjects.js';
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { internalAddressOf } from '../../schemas/kinds/core/node-address.js';
import { StatusError } from '../../schemas/errors.js';
import { DUPLICATE_MACHINE, type IdentityClaim, type NodeHolder } from '../../schemas/messages/node-identity.js';
import type { Heartbeat } from '../../schemas/messages/node-link.js';
import type { Node } from '../../schemas/meta/object.js';
import { DuplicateCondition } from './duplicate-condition.js';
import { PREVIOUS_ADDRESS_ANNOTATION } from './node-merge.js';

/** Only an agent whose machine has just lost power or its link takes this long. One that has exited takes no time. */
const HOLDER_REPLY_MS = 2_000;
/** Two agents that both hold the Node may be behind slow links, and would otherwise take it from each other in turns. */
const CONTEST_REPLY_MS = 6_000;
/** A refused copy must not take the Node while the original reboots. After this long, its pods would be evicted. */
const COPY_WAITS_MS = 300_000;
/** A machine that has had the Node waits only for longer than an agent's restart. */
const ORIGINAL_WAITS_MS = 20_000;

interface Candidate {
  readonly node: Node;
  readonly incarnation: string;
  readonly claim: IdentityClaim;
}

export class NodeHolders {
  /** The incarnation that holds the Node. A new link learns it from the first message. */
  #holder: string | undefined;
  #heardMs: number;
  /** The last incarnation that has lost the Node, and may not know that yet. */
  #displaced: string | undefined;
  readonly #condition: DuplicateCondition;

  constructor(
    private readonly self: ActorContext,
    private readonly caches: ResourceCaches,
  ) {
    this.#heardMs = self.clock.monotonic();
    this.#condition = new DuplicateCondition(self, caches);
  }

  /** Makes the candidate the holder. Throws a StatusError with the reason DuplicateMachine if another machine is. */
  async admit(candidate: Candidate): Promise<void> {
    const before = this.#holder;
    if (before !== candidate.incarnation || candidate.claim.standing !== 'holding') {
      const holderAddress = (await this.#findOlderHolder(candidate)) ?? (await this.#findAbsentHolder(candidate));
      if (holderAddress !== undefined) return this.#refuse(candidate, holderAddress);
      // Another agent was admitted meanwhile, and has to be asked.
      if (this.#holder !== before && this.#holder !== candidate.incarnation) throw this.#mustRegister();
    }
    if (before !== candidate.incarnation) this.#displaced = before;
    this.#holder = candidate.incarnation;
    this.#heardMs = this.self.clock.monotonic();
  }

  /** Whether this agent may continue its session without registering. */
  mayResume(incarnation: string): boolean {
    return incarnation === (this.#holder ??= incarnation);
  }

  /** Throws if a second agent takes itself for the holder. It then registers, which decides between the two. */
  checkHeartbeat({ incarnation }: Heartbeat): void {
    if (!this.mayResume(incarnation)) throw this.#mustRegister();
    this.#heardMs = this.self.clock.monotonic();
  }

  /** Throws for the reports of an agent that another has displaced. */
  checkReport(incarnation: string): void {
    if (incarnation === this.#displaced && this.#holder !== undefined && incarnation !== this.#holder)
      throw this.#mustRegister();
  }

  /** Call it on each heartbeat of the holder. Returns whether the other machine may have overwritten the Node's status. */
  review(): Promise<boolean> {
    return this.#condition.review();
  }

  /** Returns the address of another agent that answers, unless the candidate has held the Node for longer. */
  async #findOlderHolder({ incarnation, claim }: Candidate): Promise<string | undefined> {
    const { bus, clock, name } = this.self;
    const isHolding = claim.standing === 'holding';
    const budgetMs = isHolding ? CONTEST_REPLY_MS : HOLDER_REPLY_MS;
    // Without a known rival, a holder that registers with a new link would wait for the whole budget.
    if (isHolding && this.#holder === undefined) return undefined;
    const ask = { id: '', address: `node/${name}`, method: 'identify', message: {}, budgetMs, from: 'system' as const };
    const replies = await bus.gather(nodeHolderSubject(name), ask, isHolding ? 2 : 1);
    const holders = replies.flatMap((reply) =>
      reply.kind === 'answer' && isValidAnswer(reply.answer) ? reply.answer : [],
    );
    const older = holders.find((holder) => holder.incarnation !== incarnation && holder.heldMs >= (claim.heldMs ?? 0));
    if (!older) return undefined;
    this.#holder = older.incarnation;
    this.#heardMs = clock.monotonic();
    return isIP(older.address) ? older.address : UNKNOWN_ADDRESS;
  }

  /** Returns the Node's address if the candidate was refused before, and must wait longer for the holder's return. */
  async #findAbsentHolder({ node, claim }: Candidate): Promise<string | undefined> {
    if (claim.standing !== 'refused' && claim.standing !== 'stopping') return undefined;
    const stored = (await this.caches.of('nodes')).get(this.self.name)?.object as Node | undefined;
    const current = stored && internalAddressOf(stored);
    const hasHadNode = [current, stored?.metadata.annotations?.[PREVIOUS_ADDRESS_ANNOTATION]].includes(
      internalAddressOf(node) ?? '',
    );
    const silentMs = this.self.clock.monotonic() - this.#heardMs;
    const mayTakeOver = claim.standing === 'refused' && silentMs >= (hasHadNode ? ORIGINAL_WAITS_MS : COPY_WAITS_MS);
    return mayTakeOver ? undefined : (current ?? UNKNOWN_ADDRESS);
  }

  async #refuse({ node }: Candidate, holderAddress: string): Promise<never> {
    const { name } = this.self;
    const refused = internalAddressOf(node) ?? '';
    const message = `the machine at ${isIP(refused) ? refused : UNKNOWN_ADDRESS} is refused and runs no pods, because the node ${name} belongs to the machine at ${holderAddress}`;
    await this.#condition.report(message, holderAddress);
    throw new StatusError(409, DUPLICATE_MACHINE, message);
  }

  #mustRegister(): StatusError {
    return new StatusError(409, 'Conflict', `another agent has registered the node ${this.self.name}`);
  }
}

const UNKNOWN_ADDRESS = 'an unknown address';

/** Agents are untrusted. */
function isValidAnswer(answer: unknown): answer is NodeHolder {
  const { incarnation, address, heldMs } = (answer ?? {}) as Partial<NodeHolder>;
  return typeof incarnation === 'string' && typeof address === 'string' && Number.isFinite(heldMs);
}
