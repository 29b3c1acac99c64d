/**
 * Publishes this host's commits in commit order, as one message per event-loop turn and type. The caches of this
 * process receive the changes directly.
 */
import type { Bus } from '../../bus/bus.js';
import { changesSubject, metadataSubject, routedSubject } from '../../bus/subjects.js';
import { feed as limits } from '../../schemas/limits.js';
import type { ChangeEntry, ChangesMessage, MetadataMessage, RoutedMessage } from '../../schemas/messages/changes.js';
import type { Logger } from '../process/logger.js';
import type { HostMembership } from '../shards/host-membership.js';
import type { ChangeFeeds } from '../views/change-feeds.js';
import { fromMetadataEntry, hasMetadataFeed, toMetadataEntry } from '../views/metadata-feed.js';
import { covers, isOnRoutes, ROUTED_TYPES, SUMMARIES } from '../views/pod-routes.js';
import { encodeSummary } from '../../schemas/messages/pod-summary.js';
import type { Committed } from '../views/type-cache.js';
import type { CommitListener, PublishedCommit } from './group-commit.js';

export class ChangePublisher implements CommitListener {
  constructor(
    private readonly bus: Pick<Bus, 'publish'>,
    private readonly logger: Logger,
    /** This process's change feeds, if it has caches. */
    private readonly localFeeds?: Pick<ChangeFeeds, 'offer'>,
    /** Its metadata feeds. Only a host that has them publishes metadata. */
    private readonly metadataFeeds?: Pick<ChangeFeeds, 'offer' | 'isFollowing'>,
    /** Tells which hosts follow only some routes. */
    private readonly membership?: Pick<HostMembership, 'peers'>,
  ) {}

  /** Never throws, because a reader that misses an event finds the commit in the change log. */
  committed(type: string, commits: readonly PublishedCommit[]): void {
    // Update the local caches first, while the objects are still parsed. The copy from the bus is then a duplicate.
    if (this.localFeeds)
      for (const run of splitByGeneration(commits))
        this.localFeeds.offer(type, run[0]!.storeGeneration, run.map(toCommitted));
    for (const part of splitIntoMessages(commits)) {
      const message = toMessage(type, part);
      this.#publish(type, changesSubject(type), message, () => withoutBytes(message));
      if (ROUTED_TYPES.includes(type)) this.#publishRouted(message, part);
    }
    if (this.metadataFeeds && hasMetadataFeed(type))
      for (const run of splitByGeneration(commits)) this.#publishMetadata(type, run);
  }

  #publishRouted(message: ChangesMessage, commits: readonly PublishedCommit[]): void {
    const { type } = message;
    const summaries: ChangeEntry[] = [];
    const summaryOf = (entry: ChangeEntry, i: number): ChangeEntry =>
      (summaries[i] ??= { ...entry, bytes: encodeSummary(entry.bytes!, commits[i]!.object) });
    for (const peer of this.membership?.peers() ?? []) {
      const routes = peer.routes[type];
      if (routes === undefined) continue;
      const routed = toRoutedMessage(message, routes, summaryOf);
      this.#publish(type, routedSubject(peer.host, type), routed, () => withoutBytes(routed));
    }
  }

  #publishMetadata(type: string, run: readonly PublishedCommit[]): void {
    const { storeGeneration } = run[0]!;
    const entries = run.map((commit) => toMetadataEntry(type, toCommitted(commit)));
    if (this.metadataFeeds?.isFollowing(type)) {
      const stubs = entries.map((entry) => fromMetadataEntry(storeGeneration, entry));
      this.metadataFeeds.offer(type, storeGeneration, stubs);
    }
    // If the message is too large, the next head reveals the gap.
    const empty = (): MetadataMessage => [storeGeneration, []];
    this.#publish(type, metadataSubject(type), [storeGeneration, entries] satisfies MetadataMessage, empty);
  }

  #publish(type: string, subject: string, message: unknown, smaller: () => unknown): void {
    try {
      this.bus.publish(subject, message, smaller);
    } catch (error) {
      this.logger.warn({ type, error: (error as Error).message }, 'failed to publish changes');
    }
  }
}

/** Splits commits into messages by store generation and by size, so that each fits the usual payload limit. */
function splitIntoMessages(commits: readonly PublishedCommit[]): PublishedCommit[][] {
  const messages: PublishedCommit[][] = [];
  for (const run of splitByGeneration(commits)) {
    let part: PublishedCommit[] = [];
    let bytes = 0;
    for (const commit of run) {
      const size = bytesOf(commit)?.length ?? 0;
      if (part.length > 0 && bytes + size > limits.messageBytesMax) {
        messages.push(part);
        part = [];
        bytes = 0;
      }
      part.push(commit);
      bytes += size;
    }
    messages.push(part);
  }
  return messages;
}

function toMessage(type: string, commits: readonly PublishedCommit[]): ChangesMessage {
  const [first, last] = [commits[0]!, commits.at(-1)!];
  const { storeGeneration } = first;
  return { type, storeGeneration, first: first.revision, last: last.revision, entries: commits.map(toChangeEntry) };
}

/** Keeps the changes on a reader's routes, and only the summaries or the revisions of the others. */
function toRoutedMessage(
  { type, storeGeneration, entries: all }: ChangesMessage,
  routes: string,
  summaryOf: (entry: ChangeEntry, index: number) => ChangeEntry,
): RoutedMessage {
  const mask = BigInt(routes);
  const entries: ChangeEntry[] = [];
  const skipped: number[] = [];
  const wantsSummaries = covers(mask, SUMMARIES);
  for (const [i, entry] of all.entries())
    if (isOnRoutes(mask, entry)) entries.push(entry);
    else if (wantsSummaries && entry.bytes) entries.push(summaryOf(entry, i));
    else skipped.push(entry.revision);
  return { type, storeGeneration, routes, entries, skipped };
}

function toChangeEntry(commit: PublishedCommit): ChangeEntry {
  const { key, expected, selectables } = commit.entry;
  const { revision } = commit;
  return {
    revision,
    kind: kindOf(commit),
    key,
    bytes: bytesOf(commit),
    uid: commit.object?.metadata.uid,
    selectables,
    previousRevision: expected ?? 0,
  };
}

function toCommitted(commit: PublishedCommit): Committed {
  const { entry, storeGeneration, revision, object } = commit;
  const { key, selectables } = entry;
  const uid = object?.metadata.uid;
  return { kind: kindOf(commit), storeGeneration, revision, key, bytes: bytesOf(commit), object, uid, selectables };
}

/** A check has no revision, so it is never published. */
const kindOf = ({ entry }: PublishedCommit) => entry.write.kind as ChangeEntry['kind'];

const bytesOf = ({ entry }: PublishedCommit): Uint8Array | undefined =>
  'bytes' in entry.write ? entry.write.bytes : undefined;

/** The fallback for a message that is too large. Readers fetch the omitted objects from the change log. */
const withoutBytes = ({ entries, ...message }: ChangesMessage | RoutedMessage): ChangesMessage | RoutedMessage => ({
  ...message,
  entries: entries.map(({ revision, kind, key, previousRevision }) => ({ revision, kind, key, previousRevision })),
});

/**
 * Splits commits into runs of one store generation. One batch has a single generation, but a turn's batches may differ.
 */
function splitByGeneration(commits: readonly PublishedCommit[]): PublishedCommit[][] {
  const runs: PublishedCommit[][] = [];
  for (const commit of commits) {
    const run = runs.at(-1);
    if (run && run[0]!.storeGeneration === commit.storeGeneration) run.push(commit);
    else runs.push([commit]);
  }
  return runs;
}
