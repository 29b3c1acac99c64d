/**
 * Appends the Events that this process commits to a file, from which the node agent on the same machine archives them.
 * Each host sees only its own shards' commits, so none has to watch all Events.
 */
import { appendFile } from 'node:fs/promises';
import path from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { ArchivedEvent } from '../../schemas/logs/log-run.js';
import type { Event } from '../../schemas/meta/object.js';
import { TokenBuckets } from '../../runtime/process/token-buckets.js';
import { rotateLog } from './log-rotation.js';

export const eventLogFile = 'events.log';
/** Events beyond their namespace's share. The archive evicts its largest writer first, so a flood displaces itself. */
export const excessEventLogFile = 'excess-events.log';

const FLUSH_MS = 200;
/** Further Events are dropped while the disk does not respond. */
const WAITING_MAX = 20_000;
const TEXT_LENGTH_MAX = 4_096;

/** A namespace's share in characters: about 10,000 Events at once, and then 15 a minute. */
const SHARE = { burst: 4 * 1024 * 1024, perSecond: 100 };
const NAMESPACES_MAX = 10_000;

interface EventLogDependencies {
  readonly dataDirectory: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class EventLog {
  readonly #shares: TokenBuckets;
  readonly #shared: EventFile;
  readonly #excess: EventFile;

  constructor(private readonly deps: EventLogDependencies) {
    this.#shares = new TokenBuckets(SHARE, NAMESPACES_MAX, deps.clock);
    this.#shared = new EventFile(eventLogFile, deps);
    this.#excess = new EventFile(excessEventLogFile, deps);
  }

  record(event: Event, namespaceUid: string | undefined): void {
    const line = `${JSON.stringify({ time: Math.floor(this.deps.clock.now()), ...archived(event, namespaceUid) })}\n`;
    const isInShare = this.#shares.tryAcquire(event.metadata.namespace ?? '', line.length);
    (isInShare ? this.#shared : this.#excess).append(line);
  }
}

class EventFile {
  readonly #file: string;
  #waiting: string[] = [];
  #isFlushing = false;
  #isFailing = false;

  constructor(
    name: string,
    private readonly deps: EventLogDependencies,
  ) {
    this.#file = path.join(deps.dataDirectory, name);
  }

  append(line: string): void {
    if (this.#waiting.length >= WAITING_MAX) return this.#fail('the disk is too slow');
    this.#waiting.push(line);
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    this.deps.clock.after(FLUSH_MS, () => void this.#flush());
  }

  async #flush(): Promise<void> {
    const text = this.#waiting.splice(0).join('');
    rotateLog(this.#file);
    await appendFile(this.#file, text, { mode: 0o600 }).then(
      () => (this.#isFailing = false),
      (error: Error) => this.#fail(error.message),
    );
    if (this.#waiting.length > 0) this.deps.clock.after(FLUSH_MS, () => void this.#flush());
    else this.#isFlushing = false;
  }

  #fail(error: string): void {
    if (!this.#isFailing) this.deps.logger.warn({ error }, 'failed to write Events for the log archive');
    this.#isFailing = true;
  }
}

const short = (text = '') => text.slice(0, TEXT_LENGTH_MAX);

function archived(event: Event, namespaceUid: string | undefined): ArchivedEvent {
  const { metadata, involvedObject: object } = event;
  return {
    namespace: metadata.namespace ?? '',
    namespaceUid,
    name: metadata.name,
    uid: metadata.uid,
    type: short(event.type),
    reason: short(event.reason),
    message: short(event.message),
    count: event.series?.count ?? event.count ?? 1,
    component: short(event.reportingComponent || event.source?.component),
    object: { kind: short(object?.kind), name: short(object?.name), uid: object?.uid && short(object.uid) },
  };
}
