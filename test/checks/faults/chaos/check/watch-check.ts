/**
 * Checks one watcher's events, across all its connections, against the history since its start: no gaps, duplicates,
 * reordering or extra events.
 */
import { decodeResourceVersion } from '../../../../../schemas/meta/resource-version.js';
import type { Commit, TypeHistory } from '../model/history.js';
import type { Json } from '../../../../harness/cluster/api-client.js';
import type { Verdict } from './verdict.js';

export interface Watched {
  readonly name: string;
  readonly namespace?: string;
  readonly label?: readonly [string, string];
}

interface Told {
  readonly type: string;
  readonly resourceVersion: string;
  readonly revision: number;
  readonly uid: string;
}

export class WatchCheck {
  /** Received events that the history has not reached yet. */
  readonly #waiting: Told[] = [];
  #seen = 0;

  constructor(
    private readonly watched: Watched,
    private readonly history: TypeHistory,
    private readonly verdict: Verdict,
  ) {}

  get name(): string {
    return this.watched.name;
  }

  /** Starts the watch from a list's resourceVersion. */
  startsAfter(resourceVersion: string): void {
    this.#waiting.push({ type: 'START', ...versionOf(resourceVersion), uid: '' });
  }

  told({ type, object }: { type: string; object: Json }): void {
    const { resourceVersion, uid } = object.metadata;
    this.#waiting.push({ type, ...versionOf(resourceVersion), uid });
  }

  /** Checks the received events as far as the history goes. */
  advance(): void {
    while (this.#waiting.length > 0 && this.#waiting[0]!.revision <= this.history.newest)
      this.#compare(this.#waiting.shift()!);
  }

  /** Counts the events that are still unchecked, and the commits that the watch should have received but has not. */
  missing(): number {
    return this.#waiting.length + this.#due(this.#seen, this.history.newest).length;
  }

  #compare(told: Told): void {
    if (told.type === 'START') return void (this.#seen = told.revision);
    this.verdict.saw(told.type === 'BOOKMARK' ? 'bookmarks' : 'watch events');
    const where = `${this.watched.name} at ${this.#seen}: ${told.type} ${told.resourceVersion}`;
    const isRepeated = told.revision < this.#seen || (told.type !== 'BOOKMARK' && told.revision === this.#seen);
    if (isRepeated) return this.verdict.broken('a watch never goes backwards', where);
    const end = told.type === 'BOOKMARK' ? told.revision : told.revision - 1;
    const skipped = this.#due(this.#seen, end);
    if (skipped.length > 0)
      this.verdict.broken(
        'a watch has no gap',
        `${where} skips ${skipped
          .map(({ resourceVersion }) => resourceVersion)
          .slice(0, 20)
          .join(', ')}`,
      );
    this.#seen = told.revision;
    if (told.type === 'BOOKMARK') return;
    const commit = this.history.at(told.revision)!;
    const expected = this.#eventOf(commit);
    if (expected !== told.type || commit.resourceVersion !== told.resourceVersion || commit.uid !== told.uid)
      this.verdict.broken(
        'a watch shows what was committed',
        `${where} of ${told.uid}, not ${expected} ${commit.resourceVersion} of ${commit.uid}`,
      );
  }

  #due(from: number, to: number): Commit[] {
    return this.history.between(from, to).filter((commit) => this.#eventOf(commit) !== undefined);
  }

  #eventOf(commit: Commit): 'ADDED' | 'MODIFIED' | 'DELETED' | undefined {
    const was = commit.before !== undefined && this.#matches(commit.before);
    const is = commit.kind === 'put' && this.#matches(commit);
    if (is) return was ? 'MODIFIED' : 'ADDED';
    return was ? 'DELETED' : undefined;
  }

  #matches({ key, labels }: Commit): boolean {
    const { namespace, label } = this.watched;
    if (namespace !== undefined && !key.startsWith(`${namespace}/`)) return false;
    return !label || labels[label[0]] === label[1];
  }
}

function versionOf(resourceVersion: string): { resourceVersion: string; revision: number } {
  return { resourceVersion, revision: decodeResourceVersion(resourceVersion)?.revision ?? -1 };
}
