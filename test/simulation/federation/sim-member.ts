/** A modelled member with the real agent, whose connection to the hub can be cut. */
import { AskTimeoutError, type Bus } from '../../../bus/bus.js';
import { relayMember } from '../../../features/federation/api/relay-member.js';
import { MemberAgent } from '../../../features/federation/member-agent/member-agent.js';
import type { OpenGateway } from '../../../features/federation/member-agent/services/service-gateway.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ModelledMember } from '../../harness/stage/modelled-member.js';
import { loggerOf, type SimControlPlane } from '../../../simulator/cluster/sim-control-plane.js';
import { SimBus } from '../../../simulator/world/sim-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import { imageOf, isRunning, MemberWorkloads } from './member-workloads.js';
import type { SimHub } from './sim-hub.js';

export const NAMESPACE = 'shop';

export class SimMember {
  readonly api = new ModelledMember();
  readonly workloads: MemberWorkloads;
  /** Messages in both directions are lost. */
  isCut = false;
  /** Returns the error with which the member's API fails a request. */
  failRequest: (verb: string, kind: string | undefined, name?: string) => Error | undefined = () => undefined;
  /** How long the member's API takes to store a workload. */
  applyMs = 0;
  /** Called after each change. `object` is undefined if `before` was removed. */
  readonly onChange: ModelledMember['onChange'][] = [];
  onDelete: (object: KubeObject) => void = () => {};
  /** Set by service-member.ts. It takes effect when the agent restarts. */
  openGateway: OpenGateway | undefined;
  readonly #bus: SimBus;
  #agent: { readonly life: SimProcess; readonly agent: MemberAgent } | undefined;
  #lives = 0;

  constructor(
    readonly name: string,
    private readonly hub: SimHub,
  ) {
    const { world } = hub;
    const [{ clock }, random] = [world.life(`member ${name}`), world.random(`member ${name}`)];
    this.#bus = new SimBus(hub.faults);
    this.workloads = new MemberWorkloads(this.api, clock, random);
    this.api.onChange = (object, before) => {
      const { kind, metadata } = (object ?? before)!;
      if (metadata.namespace === NAMESPACE)
        world.trace.add(
          `${name}: ${kind} ${metadata.name} ${object ? JSON.stringify(object['status'] ?? {}) : 'removed'}`,
        );
      if (kind !== 'Secret') this.workloads.wake();
      for (const listener of this.onChange) listener(object, before);
    };
    this.api.intercept = async (verb, ref) => {
      await sleep(clock, random.next() * 5 + (verb === 'apply' && ref?.kind === 'Deployment' ? this.applyMs : 0));
      const error = this.failRequest(verb, ref?.kind, ref?.metadata.name);
      if (error) throw error;
      const isDeleting = verb === 'delete' && ref?.metadata.namespace === NAMESPACE;
      const deleted = isDeleting && this.find(ref.kind, ref.metadata.name);
      if (deleted) this.onDelete(deleted);
    };
    const relay = ({ life }: SimControlPlane) =>
      void relayMember(name, this.#bus.of(life), hub.bus.of(life), () => life.clock.monotonic());
    hub.onServing.push(relay);
    if (hub.serving) relay(hub.serving);
  }

  find(kind: string, name: string): KubeObject | undefined {
    return this.api.find(kind, NAMESPACE, name);
  }

  /** The number of a workload's running pods, optionally of one image. */
  running(name: string, image?: string): number {
    const isOwn = (pod: KubeObject) =>
      pod.metadata.labels?.['app'] === name && (image ?? imageOf(pod)) === imageOf(pod);
    return this.api.all('Pod').filter((pod) => isRunning(pod) && isOwn(pod)).length;
  }

  restartAgent(): void {
    const { world } = this.hub;
    this.#agent?.life.kill();
    this.#agent?.agent.stop();
    const life = world.life(`agent ${this.name}#${++this.#lives}`);
    const { clock, turn } = life;
    const ports = {
      clock,
      turn,
      random: world.random(life.name),
      logger: loggerOf(life),
      openGateway: this.openGateway,
    };
    const agent = new MemberAgent({ name: this.name, bus: this.#link(life), api: life.scoped(this.api), ...ports });
    this.#agent = { life, agent };
    agent.start();
  }

  #link(life: SimProcess): Bus {
    const bus = this.#bus.of(life);
    const across = async (budgetMs: number, send: () => Promise<unknown>) => {
      const reply = this.isCut ? undefined : await send();
      if (!this.isCut) return reply;
      await sleep(life.clock, budgetMs);
      throw new AskTimeoutError('the link is cut');
    };
    const cut: Partial<Bus> = {
      ask: (subject, ask, options) => across(ask.budgetMs, () => bus.ask(subject, ask, options)),
      serve: (subject, handler) => bus.serve(subject, (ask) => across(ask.budgetMs, () => handler(ask))),
      publish: (subject, message) => void (this.isCut || bus.publish(subject, message)),
    };
    return new Proxy(bus, { get: (target, name) => Reflect.get(cut, name) ?? Reflect.get(target, name) });
  }
}
