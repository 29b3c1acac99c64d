/** The processes of the extension under test. Like a Deployment, it replaces each one that crashes or freezes. */
import { sleep } from '../../../runtime/process/clock.js';
import type { WebhookRequest } from '../../../runtime/webhooks/post-json.js';
import { keyOf } from '../../../schemas/meta/object.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import { EXTENSION_NAMESPACE, Lease } from '../../../sdk/manifests/names.js';
import { startExtension } from '../../../sdk/runner/start-extension.js';
import { withDeadline } from '../../../sdk/runner/with-deadline.js';
import { type RunContext, typeOf } from '../findings/run-context.js';
import { WriteLog } from '../findings/write-log.js';
import type { Fault } from '../plan/plan.js';
import { connectFake } from './connect-fake.js';
import { ExtensionProcess } from './extension-process.js';
import { FaultInjector } from './fault-injector.js';
import { SimulatedApi } from './simulated-api.js';
import { inScope, type UserScope } from './user-scope.js';
import { WatchNetwork } from './watch-network.js';

const REPLACE_MS = 1_000;
const STALL_MS = 1_000;
const API_DOWN_MS = 2_000;
const ROLES = { operator: 'operator', admission: 'rule', scoring: 'policy' };

export interface ProcessParts extends RunContext {
  readonly fake: unknown;
  readonly testScope: UserScope;
  /** Evaluates the user's file again, so that a new process has none of the old one's memory. */
  readonly load: (scope: UserScope) => Promise<Extension>;
  readonly onActivity: (text: string) => void;
}

export class ExtensionProcesses {
  readonly faults: FaultInjector;
  readonly watches: WatchNetwork;
  readonly writes: WriteLog;
  /** How many webhook calls got no response. */
  unanswered = 0;
  #processes: ExtensionProcess[] = [];
  #starts = 0;

  constructor(private readonly parts: ProcessParts) {
    this.watches = new WatchNetwork(parts.world);
    this.writes = new WriteLog(parts);
    this.faults = new FaultInjector(parts, {
      crash: (process) => this.#replace(process, 'kill'),
      pause: (process) => this.#replace(process, 'freeze'),
      stallWatches: () => this.watches.delay(STALL_MS),
      restartApi: () => this.#restartApi(),
    });
  }

  get active(): ExtensionProcess[] {
    return this.#processes.filter(({ isActive }) => isActive);
  }

  /** The process that holds the Lease. For an admission rule, the one that receives the requests. */
  get leader(): ExtensionProcess | undefined {
    const { extension, cluster } = this.parts;
    const ready = this.active.filter(({ running }) => running?.isReady);
    if (extension.type === 'admission') return ready[0];
    const lease = cluster.get(typeOf(Lease), keyOf(EXTENSION_NAMESPACE, extension.name));
    return ready.find(({ name }) => name === lease?.['spec']?.holderIdentity);
  }

  async start(): Promise<void> {
    const { parts, faults, watches, writes } = this;
    const name = `${ROLES[parts.extension.type]}-${++this.#starts}`;
    const process = new ExtensionProcess(name, parts, parts.onActivity);
    const extension = process.observe(await parts.load(process.scope));
    if (this.#starts > 1) parts.story.add(name, 'starts');
    const api = new SimulatedApi(process, { ...parts, faults, watches, writes });
    const external = connectFake(parts.fake, process, { ...parts, faults });
    const { clock, logger, life } = process;
    process.running = startExtension(extension, { api, clock, turn: life.turn, logger, identity: name, external });
    this.#processes = [...this.#processes.filter((other) => other.life.isAlive), process];
  }

  /** Stops all processes gracefully, and starts a new one. */
  async restart(): Promise<void> {
    for (const { running, life } of this.active) {
      await running?.stop();
      life.kill();
    }
    await this.start();
  }

  inject(fault: Fault): void {
    const { faults, watches, leader } = this;
    if ('at' in fault) faults.arm(fault);
    else if (fault.type === 'break-watches') {
      faults.record('the watches break, and miss the changes of the next seconds');
      watches.breakAll();
    } else if (fault.type === 'delay-watch') {
      const type = watches.watchedTypes[fault.pick % watches.watchedTypes.length];
      if (!type) return;
      faults.record(`the cache of ${type.split('.')[0]} gets no updates for up to ${fault.ms / 1_000} s`);
      watches.delay(fault.ms, type);
    } else if (leader) {
      faults.record(`${leader.name} crashes`);
      this.#replace(leader, 'kill');
    }
  }

  /** Resumes the paused processes, and returns whether there were any. */
  resume(): boolean {
    const paused = this.#processes.filter(({ life }) => life.isFrozen);
    for (const process of paused) {
      this.parts.story.add(process.name, 'resumes, and its request arrives');
      process.resumedMs = this.parts.world.elapsedMs;
      process.life.thaw();
    }
    return paused.length > 0;
  }

  skipTime(ms: number): void {
    for (const { clock } of this.#processes) clock.skip(ms);
  }

  /** Calls the admission rule, as the API server does over HTTPS. */
  async review({ url, timeoutMs }: WebhookRequest, review: unknown): Promise<unknown> {
    const { leader } = this;
    const [path, body] = [new URL(url).pathname, JSON.stringify(review)];
    try {
      if (!leader) throw new Error('connection refused');
      const respond = () => leader.running!.review(path, JSON.parse(body));
      return await withDeadline(this.parts.world.nature.clock, { ms: timeoutMs, what: 'the webhook' }, () =>
        this.faults.perform(leader, { intent: `run ${path.slice(1)}`, canPause: true }, respond),
      );
    } catch (error) {
      this.unanswered++;
      throw error;
    }
  }

  #replace({ life }: ExtensionProcess, how: 'kill' | 'freeze'): void {
    life[how]();
    this.#after(REPLACE_MS, () => this.start());
  }

  #restartApi(): void {
    const { cluster } = this.parts;
    if (!cluster.server) return;
    this.faults.record('the API server crashes before it responds, and restarts');
    cluster.crash();
    this.watches.breakAll();
    this.#after(API_DOWN_MS, () => cluster.start());
  }

  #after(ms: number, work: () => Promise<void>): void {
    const { world } = this.parts;
    inScope(undefined, () => sleep(world.nature.clock, ms).then(work)).catch((error: Error) => world.fail(error));
  }
}
