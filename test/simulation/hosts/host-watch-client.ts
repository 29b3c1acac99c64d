/**
 * A client that lists, watches and resumes continuously, at any gateway. It checks the API's guarantees for watches: no
 * gaps, duplicates or reordering; no event from before a data loss after a later one; and 410 for exactly the clients
 * that saw lost writes.
 */
import type { ResponseSink } from '../../../gateway/api-request.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import type { HostAudit } from './host-audit.js';
import type { GatewayAnswer, HostGateway } from './host-gateway.js';
import { type ListCheck, pathOf } from './list-check.js';

interface WatchEvent {
  readonly type: string;
  readonly object: KubeObject;
}

export class HostWatchClient {
  events = 0;
  expired = 0;
  readonly #random: SeededRandom;
  readonly #life: SimProcess;
  /** The last resourceVersion seen. If empty, the client lists next. */
  #seen = '';

  constructor(
    name: string,
    private readonly type: string,
    private readonly world: World,
    private readonly audit: HostAudit,
    private readonly gateways: readonly HostGateway[],
    private readonly lists: ListCheck,
    /** Whether a generation is that of the store's current server. */
    private readonly isCurrent: (storeGeneration: number) => boolean,
  ) {
    this.#life = world.life(name);
    this.#random = world.random(name);
  }

  async run(): Promise<void> {
    for (;;) {
      const gateway = this.#random.pick(this.gateways);
      if (this.#seen === '') this.#seen = (await this.lists.list(gateway, this.type, this.#random.chance(0.5))) ?? '';
      else await this.#watch(gateway);
      await this.#sleep(this.#random.next() * 200);
      if (this.#random.chance(0.2)) await this.#listInPages();
    }
  }

  #listInPages(): Promise<void> {
    const gateway = () => this.#random.pick(this.gateways);
    return this.lists.inPages(this.type, gateway, () => this.#sleep(this.#random.next() * 300));
  }

  /** Lists what the client has not yet received. Valid only while the store is idle. */
  missing(): string[] {
    const { type, audit } = this;
    const where = `${this.#life.name}: ${type} at ${this.#seen || 'nothing'}`;
    if (this.#seen === '') return [where];
    if (audit.isLost(type, this.#seen)) return [`${where}, which is lost`];
    const { revision } = decodeResourceVersion(this.#seen)!;
    const untold = audit.log(type).findLast(({ entry }) => entry.kind !== 'marker');
    return untold && untold.entry.revision > revision ? [`${where}, not ${untold.resourceVersion}`] : [];
  }

  async #watch(gateway: HostGateway): Promise<void> {
    const timeout = this.#random.pick([1, 2, 30]);
    const target = `${pathOf(this.type)}?watch=true&allowWatchBookmarks=true&timeoutSeconds=${timeout}&resourceVersion=${this.#seen}`;
    await new Promise<void>((resolve) => {
      void gateway.watch(target, this.#sink(resolve)).then((answer) => {
        if (!answer) return;
        this.#answered(answer);
        resolve();
      });
    });
  }

  /** Creates a sink that accepts data immediately, or sometimes applies backpressure. */
  #sink(onEnd: () => void): ResponseSink {
    const closers: (() => void)[] = [];
    let isOver = false;
    let fullUntilMs = 0;
    const end = () => {
      if (isOver) return;
      isOver = true;
      for (const close of closers.splice(0)) close();
      onEnd();
    };
    return {
      queuedBytes: 0,
      write: (bytes) => {
        for (const line of Buffer.from(bytes).toString().split('\n'))
          if (line !== '' && !isOver) this.#event(JSON.parse(line) as WatchEvent);
        if (this.#random.chance(0.8)) return true;
        fullUntilMs = this.world.elapsedMs + this.#random.next() * this.#random.pick([50, 3_000]);
        return false;
      },
      end,
      abort: end,
      onDrain: (fn) => void this.#sleep(fullUntilMs - this.world.elapsedMs).then(fn),
      onClose: (fn) => (isOver ? fn() : void closers.push(fn)),
    };
  }

  #event({ type: kind, object }: WatchEvent): void {
    this.events++;
    if (kind === 'ERROR') return this.#expire(object);
    const { resourceVersion, name, namespace } = object.metadata;
    const where = `${this.#life.name}: ${this.type} ${kind} ${name ?? ''} ${resourceVersion} after ${this.#seen}`;
    const isBookmark = kind === 'BOOKMARK';
    this.#mustFollow(resourceVersion, isBookmark, where);
    this.#mustContinue(resourceVersion, where);
    if (!isBookmark) this.#mustBeCommitted(kind, `${namespace}/${name}`, resourceVersion, where);
    this.#seen = resourceVersion;
  }

  #mustFollow(resourceVersion: string, isBookmark: boolean, where: string): void {
    const before = decodeResourceVersion(this.#seen)!;
    const now = decodeResourceVersion(resourceVersion)!;
    const isDouble = now.revision === before.revision && !isBookmark;
    if (now.storeGeneration < before.storeGeneration || now.revision < before.revision || isDouble)
      return this.world.broken('a watch never goes backwards', where);
    const log = this.audit.log(this.type);
    // Only events that the store still has can be checked: a lost one was consistent when it was sent.
    const standsOn = this.audit.standsOn(this.type, resourceVersion);
    if (standsOn === undefined || this.audit.isLost(this.type, resourceVersion)) return;
    const last = isBookmark ? now.revision : now.revision - 1;
    for (let revision = before.revision + 1; revision <= last; revision++) {
      const skipped = log[revision - 1];
      if (skipped && skipped.entry.kind !== 'marker')
        return this.world.broken('a watch has no gap', `${where} skips ${skipped.resourceVersion}`);
    }
  }

  #mustContinue(resourceVersion: string, where: string): void {
    const { type, audit } = this;
    // The base of a resourceVersion is unknown if its generation has no commits, and that generation may be over.
    const { storeGeneration } = decodeResourceVersion(resourceVersion)!;
    if (audit.standsOn(type, resourceVersion) === undefined && !this.isCurrent(storeGeneration)) return;
    if (!audit.isLost(type, resourceVersion) && audit.isLost(type, this.#seen))
      this.world.broken('a watch that saw lost writes gets an error', where);
  }

  #mustBeCommitted(kind: string, key: string, resourceVersion: string, where: string): void {
    const entry = this.audit.everAt(this.type, resourceVersion);
    if (entry?.key !== key || (entry.kind === 'delete') !== (kind === 'DELETED'))
      this.world.broken('a watch shows what was committed', where);
  }

  #answered({ code, body }: GatewayAnswer): void {
    if (code < 500) this.#expire(body);
  }

  /** 410 is correct only for a client that saw a write or generation that was ever lost. 503 and 504 are retried. */
  #expire(status: KubeObject): void {
    const { code, message } = status as unknown as { code: number; message: string };
    if (code === 503 || code === 504) return;
    const where = `${this.#life.name}: ${this.type} at ${this.#seen}: ${code} ${message}`;
    if (code !== 410 || !this.audit.mayBeGone(this.type, this.#seen)) this.world.broken('a watch is resumed', where);
    this.expired++;
    this.#seen = '';
  }

  #sleep(ms: number): Promise<void> {
    return sleep(this.#life.clock, ms);
  }
}
