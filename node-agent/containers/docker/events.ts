/** Follows Docker's event stream and resumes it after an interruption. */
import type { Readable } from 'node:stream';
import { type Clock, sleep, type Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { BackOff } from '../../../schemas/back-off.js';
import type { RuntimeEvent } from '../container-runtime.js';
import { type Engine, messageOf } from './engine.js';
import { labels, type Owner, ownerFilter, podOf } from './identity.js';
import { jsonLines } from './json-lines.js';

const RESYNC_MS = 30_000;
const RETRY_MIN_MS = 250;
const RETRY_MAX_MS = 5_000;

interface DockerEvent {
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes: Readonly<Record<string, string>> };
  readonly timeNano: number;
}

const KINDS: Readonly<Record<string, RuntimeEvent['kind']>> = {
  start: 'started',
  die: 'exited',
  oom: 'oom',
  destroy: 'removed',
  // Podman's names. Older versions accept only `died` in a filter.
  died: 'exited',
  remove: 'removed',
};

/** Returns undefined for events that are irrelevant to pods. */
export function runtimeEventOf({ Action, Actor }: DockerEvent): RuntimeEvent | undefined {
  const kind = KINDS[Action];
  const { ID: id, Attributes: attributes } = Actor;
  if (!kind) return undefined;
  if (attributes[labels.type] !== 'sandbox') return { kind, id, pod: podOf(attributes) };
  return kind === 'exited' || kind === 'removed' ? { kind: 'sandbox-exited', id, pod: podOf(attributes) } : undefined;
}

export class DockerEvents {
  private readonly stopped = new AbortController();
  /** In Docker's format: fractional seconds. */
  private since: string;
  private resyncTimer: Timer | undefined;

  constructor(
    private readonly engine: Engine,
    private readonly owner: Owner,
    private readonly clock: Clock,
    private readonly logger: Logger,
    private readonly onEvent: (event: RuntimeEvent) => void,
    private readonly resync: () => void,
  ) {
    this.since = (clock.now() / 1000).toFixed(3);
    void this.follow();
    this.resyncLater();
  }

  close(): void {
    this.stopped.abort();
    this.resyncTimer?.cancel();
  }

  private resyncLater(): void {
    this.resyncTimer = this.clock.after(RESYNC_MS, () => {
      this.resync();
      this.resyncLater();
    });
  }

  /**
   * A closed stream says nothing about containers: with live-restore they keep running while dockerd is down. Once it
   * responds again, `since` replays the missed events and the resync finds those that Docker has forgotten.
   */
  private async follow(): Promise<void> {
    const { signal } = this.stopped;
    const backoff = new BackOff(RETRY_MIN_MS, RETRY_MAX_MS);
    let wasUnavailable = false;
    while (!signal.aborted) {
      try {
        const stream = await this.open();
        if (wasUnavailable) this.resync();
        backoff.reset();
        await this.read(stream);
      } catch (error) {
        if (signal.aborted) return;
        if (!wasUnavailable)
          this.logger.warn({ reason: messageOf(error) }, 'lost the connection to Docker; reconnecting');
      }
      wasUnavailable = true;
      this.engine.renegotiate();
      await sleep(this.clock, backoff.next(), signal).catch(() => {});
    }
  }

  private open(): Promise<NodeJS.ReadableStream> {
    const filters = { type: ['container'], event: Object.keys(KINDS), label: ownerFilter(this.owner) };
    return this.engine.read('/events', { since: this.since, filters: JSON.stringify(filters) }, this.stopped.signal);
  }

  private async read(stream: NodeJS.ReadableStream): Promise<void> {
    const destroy = () => (stream as Readable).destroy();
    this.stopped.signal.addEventListener('abort', destroy, { once: true });
    try {
      for await (const event of jsonLines<DockerEvent>(stream)) {
        if (this.stopped.signal.aborted) return;
        // Go back one millisecond, since JSON rounds the nanoseconds. A duplicate event is harmless, whereas a lost one
        // costs 30 s.
        this.since = (event.timeNano / 1e9 - 0.001).toFixed(3);
        const known = runtimeEventOf(event);
        // Podman reports an event that matches any one of the labels.
        const { [labels.node]: nodeName, [labels.cluster]: clusterId } = event.Actor.Attributes;
        if (known && nodeName === this.owner.nodeName && clusterId === this.owner.clusterId) this.onEvent(known);
      }
    } finally {
      this.stopped.signal.removeEventListener('abort', destroy);
    }
  }
}
