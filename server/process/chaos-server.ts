/**
 * The endpoint through which a process accepts injected faults. It exists only in a process started with
 * `--allow-chaos`. Hosts and gateways also check that the cluster allows it (see chaos-permission.ts).
 */
import type { Ask, Bus, Subscription } from '../../bus/bus.js';
import {
  apiChaosHostSubject,
  apiChaosRelaySubject,
  apiChaosSubject,
  chaosAgentsSubject,
  chaosProcessSubject,
  chaosSubject,
  nodeChaosSubject,
} from '../../bus/subjects.js';
import type { AdminFaults } from '../../runtime/host/admin-faults.js';
import { ChaosBus } from '../../runtime/process/chaos-bus.js';
import { ChaosFaults } from '../../runtime/process/chaos-faults.js';
import { startProgram } from '../../runtime/programs/start-program.js';
import { BadRequestError, StatusError } from '../../schemas/errors.js';
import {
  type AgentRelay,
  type BusFault,
  chaosLimits,
  type ChaosResult,
  type GatewayRelay,
  type ProcessReport,
} from '../../schemas/messages/chaos.js';
import { answerRelays, GatewayRelayer } from './gateway-relay.js';
import type { ProcessPorts } from './process-ports.js';

/** Delays a kill or pause so that the reply can be sent first. */
const replyGraceMs = 100;

type Identity = Pick<ProcessReport, 'role' | 'name'>;
type Methods = Readonly<Record<string, (message: unknown) => unknown>>;

export class ChaosServer {
  /** A bus that applies the injected faults. The rest of the process must use it instead of the real one. */
  readonly bus: Bus;
  readonly #faults: ChaosFaults;
  readonly #subscriptions: Subscription[] = [];
  #broadcasts: Subscription | undefined;

  constructor(
    private readonly real: Bus,
    private readonly identity: Identity,
    private readonly ports: ProcessPorts,
  ) {
    this.#faults = new ChaosFaults(ports.clock, ports.random);
    this.bus = new ChaosBus(real, this.#faults, ports.clock);
  }

  /** False if NATS denies this process the chaos subjects. Faults through the API are then refused too. */
  get isOpen(): boolean {
    return this.#broadcasts !== undefined && !this.#broadcasts.isRefused?.();
  }

  openHost(host: AdminFaults): void {
    const methods: Methods = {
      ...this.#methods(),
      killActor: (message) => host.killActor(stringIn(message, 'address')),
      killShard: (message) => host.killShard(stringIn(message, 'type'), numberIn(message, 'slot', 1_024)),
    };
    this.#open(methods);
    this.#serveGateways(methods);
    this.#subscriptions.push(
      this.real.serveQueue(chaosAgentsSubject, ({ message, budgetMs, id }) => this.#relay(message, budgetMs, id)),
    );
  }

  openGateway(): void {
    const methods = this.#methods();
    this.#open(methods);
    this.#subscriptions.push(answerRelays(this.real, this.identity.name, (ask) => this.#answerApi(methods, ask)));
  }

  /** Serves the faults that API clients request. */
  #serveGateways(methods: Methods): void {
    const gateways = new GatewayRelayer(this.real, this.identity.name, this.ports);
    const handler = async (ask: Ask): Promise<unknown> =>
      ask.method === 'gatewayAnswer' ? gateways.handleAnswer(ask.message) : this.#answerApi(methods, ask);
    this.#subscriptions.push(
      this.real.serveGather(apiChaosSubject, handler),
      this.real.serve(apiChaosHostSubject(this.identity.name), handler),
      this.real.serveQueue(apiChaosRelaySubject, async ({ method, message, budgetMs, id }) => {
        this.#assertOpen();
        return method === 'agent' ? this.#relay(message, budgetMs, id) : gateways.relay(message as GatewayRelay);
      }),
    );
  }

  async #answerApi(methods: Methods, ask: Pick<Ask, 'method' | 'message'>): Promise<unknown> {
    this.#assertOpen();
    return this.#answer(methods, ask);
  }

  #assertOpen(): void {
    if (this.isOpen) return;
    const message = 'NATS does not allow fault injection in this cluster: run `troupe permissions --allow-chaos`';
    throw new StatusError(403, 'Forbidden', message);
  }

  /** Agents accept faults only from hosts, which relay them on each node's subject. */
  openAgent(nodes: readonly string[]): void {
    const methods = this.#methods();
    for (const node of nodes)
      this.#subscriptions.push(this.real.serve(nodeChaosSubject(node), (ask) => this.#answer(methods, ask)));
  }

  close(): void {
    for (const subscription of this.#subscriptions.splice(0)) subscription.unsubscribe();
  }

  #open(methods: Methods): void {
    const { role, name } = this.identity;
    const handler = (ask: Ask) => this.#answer(methods, ask);
    this.#broadcasts = this.real.serveGather(chaosSubject, handler);
    this.#subscriptions.push(this.#broadcasts, this.real.serve(chaosProcessSubject(`${role}_${name}`), handler));
  }

  async #answer(methods: Methods, { method, message }: Pick<Ask, 'method' | 'message'>): Promise<unknown> {
    const handle = Object.hasOwn(methods, method) ? methods[method] : undefined;
    if (!handle) throw new BadRequestError(`the ${this.identity.role} does not support the fault ${method}`);
    if (method !== 'describe') this.ports.logger.warn({ method, message }, 'injecting a fault');
    return handle(message);
  }

  #methods(): Methods {
    return {
      describe: () => this.#describe(),
      fault: (message) => this.#fault(message as BusFault),
      calm: () => this.#clearFaults(),
      kill: () => this.#kill(),
      pause: (message) => this.#pause(numberIn(message, 'forMs', chaosLimits.forMsMax)),
    };
  }

  #describe(): ProcessReport {
    return { ...this.identity, pid: process.pid, faults: this.#faults.active() };
  }

  #fault(fault: BusFault): ChaosResult {
    this.#faults.add(fault);
    return this.#done(`${fault.effect} ${fault.subject}`);
  }

  #clearFaults(): ChaosResult {
    const struck = this.#faults.clear().reduce((sum, fault) => sum + fault.struck, 0);
    return this.#done(`stopped all faults, which had affected ${struck} messages`);
  }

  #kill(): ChaosResult {
    setTimeout(() => process.kill(process.pid, 'SIGKILL'), replyGraceMs);
    return this.#done('killed');
  }

  /**
   * Stops this process with SIGSTOP. A detached child sends SIGCONT, so it resumes even if the operator disconnects.
   */
  #pause(forMs: number): ChaosResult {
    const wake = `setTimeout(() => process.kill(${process.pid}, 'SIGCONT'), ${forMs + replyGraceMs})`;
    const waker = startProgram(process.execPath, ['-e', wake], {
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore'],
    });
    waker.unref();
    waker.once('error', (error) =>
      this.ports.logger.error(
        { error: error.message },
        'refused to pause: the helper process that resumes this one could not start',
      ),
    );
    waker.once('spawn', () => setTimeout(() => process.kill(process.pid, 'SIGSTOP'), replyGraceMs));
    return this.#done(`paused for ${forMs / 1_000} s`);
  }

  #relay(message: unknown, budgetMs: number, id: string): Promise<unknown> {
    const { node, method, message: inner } = message as AgentRelay;
    const ask: Ask = { id: `${id}.relayed`, address: `node/${node}`, method, message: inner, budgetMs, from: 'system' };
    return this.real.ask(nodeChaosSubject(stringIn(message, 'node')), ask);
  }

  #done(what: string): ChaosResult {
    return { isDone: true, what: `${this.identity.role} ${this.identity.name}: ${what}` };
  }
}

function stringIn(message: unknown, field: string): string {
  const value = (message as Record<string, unknown> | undefined)?.[field];
  if (typeof value !== 'string' || value === '' || value.length > 1_000)
    throw new BadRequestError(`${field} is missing`);
  return value;
}

function numberIn(message: unknown, field: string, max: number): number {
  const value = (message as Record<string, unknown> | undefined)?.[field];
  if (typeof value !== 'number' || !(value >= 0 && value <= max))
    throw new BadRequestError(`${field} must be a number from 0 to ${max}`);
  return value;
}
