/** The agent's side of schemas/messages/node-identity.ts: whether this machine is the one that may act as its Node. */
import type { Bus, Subscription } from '../../bus/bus.js';
import { nodeHolderSubject } from '../../bus/subjects.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { IdentityClaim, NodeHolder } from '../../schemas/messages/node-identity.js';
import type { Pod } from '../../schemas/meta/object.js';

/** How long a machine that may be a copy waits for the control plane, before it starts its pods as if offline. */
const DOUBT_MS = 30_000;

export interface NodeIdentityDependencies {
  readonly nodeName: string;
  readonly incarnation: string;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly addresses: () => readonly string[];
  readonly hasPods: () => boolean;
  /** Called when `mayAct` has changed. */
  readonly onChange: () => void;
}

export class NodeIdentity {
  #holding: { readonly sinceMs: number; readonly subscription: Subscription } | undefined;
  #doubt: Timer | undefined;
  #isRefused = false;

  constructor(private readonly deps: NodeIdentityDependencies) {}

  /** Whether the agent may start pods, and receive what is sent to its node. */
  get mayAct(): boolean {
    return !this.#isRefused && !this.#doubt;
  }

  get claim(): IdentityClaim {
    if (this.#holding) return { standing: 'holding', heldMs: this.#heldMs() };
    if (!this.#isRefused) return { standing: 'new' };
    return { standing: this.deps.hasPods() ? 'stopping' : 'refused' };
  }

  /** Pods that last ran at another address show that this machine has moved, or is a copy. */
  start(savedPods: readonly Pod[]): void {
    const { addresses, clock, onChange } = this.deps;
    const known = savedPods.flatMap(({ status }) => status?.hostIP ?? []);
    if (known.length === 0 || known.some((address) => addresses().includes(address))) return;
    this.#doubt = clock.after(DOUBT_MS, () => {
      this.#doubt = undefined;
      onChange();
    });
  }

  /** Call it after each successful registration. */
  hold(): void {
    if (this.#holding) return;
    const { bus, clock, nodeName, incarnation, addresses, onChange } = this.deps;
    const identify = async (): Promise<NodeHolder> => ({
      incarnation,
      address: addresses()[0] ?? '',
      heldMs: this.#heldMs(),
    });
    const couldAct = this.mayAct;
    this.stop();
    this.#isRefused = false;
    this.#holding = {
      sinceMs: clock.monotonic(),
      subscription: bus.serveGather(nodeHolderSubject(nodeName), identify),
    };
    if (!couldAct) onChange();
  }

  /** Returns false if the agent was already refused. */
  refuse(): boolean {
    if (this.#isRefused) return false;
    this.stop();
    this.#isRefused = true;
    this.deps.onChange();
    return true;
  }

  stop(): void {
    this.#doubt?.cancel();
    this.#holding?.subscription.unsubscribe();
    this.#doubt = this.#holding = undefined;
  }

  #heldMs(): number {
    return Math.round(this.deps.clock.monotonic() - (this.#holding?.sinceMs ?? this.deps.clock.monotonic()));
  }
}
