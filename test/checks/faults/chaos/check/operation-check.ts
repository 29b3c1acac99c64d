/**
 * Checks each response against the history (docs/concepts/protocol.md, Guarantees). An acknowledged write is in it
 * once, at its revision, and a rejected write is not. Each read, and each rejection that depends on the object's state,
 * was true at some revision between the newest that any client had seen before the request and the newest when it
 * finished. A write whose outcome is unknown may be in the history at most once.
 */
import { decodeResourceVersion } from '../../../../../schemas/meta/resource-version.js';
import type { Commit, TypeHistory } from '../model/history.js';
import type { Json } from '../../../../harness/cluster/api-client.js';
import type { Operation } from './operation.js';
import type { Verdict } from './verdict.js';

const writes = new Set(['create', 'update', 'patch']);

export class OperationCheck {
  /** The number of deletes with an unknown outcome, by key. They may have committed or may still commit. */
  readonly #unknownDeletes = new Map<string, number>();
  readonly #claimedDeletes = new Set<number>();
  readonly #known = new Set<string>();
  readonly #keys = new Set<string>();

  constructor(
    private readonly history: TypeHistory,
    private readonly verdict: Verdict,
  ) {}

  /** Call this before sending the request. */
  began(id: string, key: string): void {
    this.#known.add(id);
    this.#keys.add(key);
  }

  /** The history must already contain every commit made before the operation finished. */
  ended(operation: Operation): void {
    const { answer, id, verb, key } = operation;
    if (this.history.byOp(id).length > 1)
      this.#broken('a write happens at most once', operation, `at ${list(this.history.byOp(id))}`);
    const isUnknown = answer.kind === 'lost' || (answer.kind === 'answered' && answer.code === 504);
    if (isUnknown) {
      if (verb === 'delete') this.#unknownDeletes.set(key, (this.#unknownDeletes.get(key) ?? 0) + 1);
      return this.verdict.saw('unknown outcomes searched');
    }
    if (answer.kind === 'refused') return this.#didNothing(operation);
    if (answer.code < 300) this.#succeeded(operation, answer.body);
    else this.#failed(operation, answer.code, answer.body);
  }

  #succeeded(operation: Operation, body: Json): void {
    const { verb } = operation;
    if (verb === 'delete') this.#deleted(operation, body);
    else if (verb === 'list' || verb === 'cached-list') this.#listed(operation, body);
    else if (verb === 'get' || verb === 'cached-get') this.#found(operation, body);
    else this.#acknowledged(operation, body);
  }

  #acknowledged(operation: Operation, { metadata, data }: Json): void {
    this.verdict.saw('acknowledged writes');
    const { id, verb, seen, floor, key } = operation;
    const commit = this.#at(metadata.resourceVersion);
    if (commit?.op !== id || data?.op !== id || commit.key !== key || commit.uid !== metadata.uid)
      return this.#broken(
        'nothing acknowledged is lost',
        operation,
        `it is not at ${metadata.resourceVersion}, but at ${list(this.history.byOp(id))}`,
      );
    if (commit.revision <= floor)
      this.#broken('a write follows all revisions reported before it', operation, `it is at ${commit.revision}`);
    if (verb === 'create' && commit.before)
      this.#broken('a create adds an object', operation, `it follows ${commit.before.revision}`);
    if (verb !== 'create' && !commit.before) this.#broken('an update changes an object', operation, 'there was none');
    if (verb === 'update' && commit.before?.resourceVersion !== seen?.resourceVersion)
      this.#broken(
        'a conditional write follows the revision that it read',
        operation,
        `it follows ${commit.before?.resourceVersion}`,
      );
  }

  #deleted(operation: Operation, { details, metadata }: Json): void {
    this.verdict.saw('acknowledged deletes');
    const uid = details?.uid ?? metadata?.uid;
    const commit = this.history.of(operation.key).find((each) => each.kind === 'delete' && each.uid === uid);
    if (!commit || commit.revision <= operation.floor)
      return this.#broken('nothing acknowledged is lost', operation, `the delete of ${uid} is at ${commit?.revision}`);
    if (this.#claimedDeletes.has(commit.revision))
      this.#broken('one client deletes an object', operation, `${commit.revision} was acknowledged before`);
    this.#claimedDeletes.add(commit.revision);
  }

  #found(operation: Operation, { metadata, data }: Json): void {
    this.verdict.saw('reads');
    const { key, floor, verb } = operation;
    const commit = this.#at(metadata.resourceVersion);
    if (commit?.key !== key || commit.kind !== 'put' || commit.op !== (data?.op ?? '') || commit.uid !== metadata.uid)
      return this.#broken('reads show what was committed', operation, `${metadata.resourceVersion} is ${text(commit)}`);
    const isStale = verb === 'get' && this.history.stateAt(key, floor) !== commit && commit.revision <= floor;
    if (isStale) this.#broken('reads are not stale', operation, `${commit.revision} was read`);
  }

  #listed(operation: Operation, { metadata, items }: Json): void {
    this.verdict.saw('lists');
    const { key: namespace, floor, verb } = operation;
    const version = decodeResourceVersion(metadata.resourceVersion);
    const revision = version?.revision ?? -1;
    if ((verb === 'list' && revision < floor) || revision > this.history.newest)
      return this.#broken(
        'reads are not stale',
        operation,
        `the list is of ${revision}, and ${this.history.newest} the newest`,
      );
    const expected = this.listAt(namespace, revision);
    const found = items.map((item: Json) => `${item.metadata.name} ${item.metadata.resourceVersion}`).sort();
    const surplus = found.filter((line: string) => !expected.includes(line));
    const missing = expected.filter((line) => !found.includes(line));
    if (surplus.length + missing.length > 0 || found.length !== expected.length)
      this.#broken(
        'a list is the state at its revision',
        operation,
        `${revision}: surplus ${surplus.join(', ')}; missing ${missing.join(', ')}`,
      );
  }

  /** Lists the namespace's objects at a revision, as sorted `name resourceVersion` strings. */
  listAt(namespace: string, revision: number): string[] {
    return [...this.history.keys()]
      .filter((key) => key.startsWith(`${namespace}/`))
      .flatMap((key) => {
        const commit = this.history.stateAt(key, revision);
        return commit ? [`${key.slice(namespace.length + 1)} ${commit.resourceVersion}`] : [];
      })
      .sort();
  }

  #failed(operation: Operation, code: number, body: Json): void {
    this.#didNothing(operation);
    if (code === 429 || code === 503) return this.#mayBeRetried(operation, body);
    const { verb, key, floor, seen } = operation;
    const states = this.history.statesBetween(key, verb === 'cached-get' ? 0 : floor, this.history.newest);
    this.verdict.saw('state-dependent rejections');
    if (code === 404) return this.#needs(states.includes(undefined), operation, body);
    if (code === 409 && verb === 'create') return this.#needs(states.some(Boolean), operation, body);
    if (code === 409 && verb === 'update')
      return this.#needs(
        states.some((state) => state?.resourceVersion !== seen?.resourceVersion),
        operation,
        body,
      );
    if (code === 409 && verb === 'delete')
      return this.#needs(
        states.some((state) => state?.uid !== seen?.uid),
        operation,
        body,
      );
    this.#broken('clients see only errors that may be retried', operation, `${code} ${body?.message ?? body}`);
  }

  #needs(holds: boolean, operation: Operation, body: Json): void {
    if (!holds) this.#broken('a rejection matches the state at its time', operation, body?.message);
  }

  #mayBeRetried(operation: Operation, body: Json): void {
    this.verdict.saw('errors that may be retried');
    const { answer } = operation;
    if (answer.kind === 'answered' && !answer.retryAfter)
      this.#broken('retryable errors have Retry-After', operation, body?.message);
  }

  /** Checks that a rejected write had no effect. */
  #didNothing(operation: Operation): void {
    if (!writes.has(operation.verb)) return;
    this.verdict.saw('refused writes');
    const commits = this.history.byOp(operation.id);
    if (commits.length > 0) this.#broken('a rejected write is not committed', operation, `it is at ${list(commits)}`);
  }

  /** Checks that every commit was requested by a client. Call this after all operations have finished. */
  complete(): void {
    for (const op of this.history.ops())
      if (op !== '' && !this.#known.has(op)) this.verdict.broken('every commit was requested', `op ${op}`);
    for (const op of this.#known)
      if (this.history.byOp(op).length > 1)
        this.verdict.broken('a write happens at most once', `${op} at ${list(this.history.byOp(op))}`);
    for (const key of this.#keys) {
      const unclaimed = this.history
        .of(key)
        .filter(({ kind, revision }) => kind === 'delete' && !this.#claimedDeletes.has(revision));
      if (unclaimed.length > (this.#unknownDeletes.get(key) ?? 0))
        this.verdict.broken(
          'every commit was requested',
          `${key} was deleted at ${list(unclaimed)}, which no client requested`,
        );
    }
  }

  #at(resourceVersion: string): Commit | undefined {
    const commit = this.history.at(decodeResourceVersion(resourceVersion ?? '')?.revision ?? -1);
    return commit?.resourceVersion === resourceVersion ? commit : undefined;
  }

  #broken(invariant: string, operation: Operation, detail: string): void {
    const { verb, id, key, floor, seen, sentMs, finishedMs, answer } = operation;
    const what =
      answer.kind === 'answered'
        ? `${answer.code} ${answer.body?.message ?? answer.body?.metadata?.resourceVersion ?? ''}`
        : answer.kind;
    const when = `${new Date(sentMs).toISOString()} +${finishedMs - sentMs} ms`;
    this.verdict.broken(
      invariant,
      `${verb} ${key} ${id} (${what}; seen ${JSON.stringify(seen ?? {})}, floor ${floor}, ${when}): ${detail}`,
    );
  }
}

const list = (commits: readonly Commit[]): string =>
  commits.map(({ resourceVersion }) => resourceVersion).join(', ') || 'no revision';
const text = (commit: Commit | undefined): string =>
  commit ? `${commit.kind} of ${commit.key} by ${commit.op}` : 'no commit';
