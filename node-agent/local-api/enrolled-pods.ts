/**
 * Remembers which pods trust the node's CA, and which tokens the agent has given them. A token counts because the
 * agent has fetched it, never because of its claims.
 */
import { hash } from 'node:crypto';
import type { Pod } from '../../schemas/meta/object.js';
import type { OfflineCache } from '../offline/cache-directory.js';

/** A day of tokens. Those in use are kept longer, because some clients never read theirs again. */
const TOKENS_MAX = 32;
const PREFIX = 'pod/';

export interface EnrolledPod {
  /** `NAMESPACE/NAME` of the service account. */
  readonly account: string;
  /** The CAs that the pod would verify the gateway with. */
  readonly clusterCa: string;
  /** A client in the pod needs its own TLS connection to the gateway. */
  readonly needsPassthrough: boolean;
  /** Digests, with the most recently used last. */
  readonly tokens: readonly string[];
  /** The digests of tokens that the API answered with 401 when they were last used. */
  readonly rejected: readonly string[];
}

const accountOf = ({ metadata, spec }: Pod): string => `${metadata.namespace}/${spec.serviceAccountName || 'default'}`;

const digestOf = (token: string): string => hash('sha256', token, 'base64url');

export class EnrolledPods {
  /** By UID. */
  readonly #pods = new Map<string, EnrolledPod>();

  constructor(private readonly files: OfflineCache) {
    for (const [key, value] of files.saved)
      if (key.startsWith(PREFIX)) this.#pods.set(key.slice(PREFIX.length), value as EnrolledPod);
  }

  get(uid: string): EnrolledPod | undefined {
    return this.#pods.get(uid);
  }

  usesAccount(account: string): boolean {
    return [...this.#pods.values()].some((pod) => pod.account === account);
  }

  /** Call while none of the pod's containers runs. Idempotent. */
  enrol(pod: Pod): void {
    const { uid } = pod.metadata;
    const empty = { account: accountOf(pod), clusterCa: '', needsPassthrough: false, tokens: [], rejected: [] };
    this.#pods.set(uid, this.#pods.get(uid) ?? empty);
    this.update(uid, { needsPassthrough: false });
  }

  /** Does nothing if the pod is not enrolled. */
  update(uid: string, change: Partial<EnrolledPod>): void {
    const known = this.#pods.get(uid);
    if (!known) return;
    const changed = { ...known, ...change };
    this.#pods.set(uid, changed);
    this.files.write(PREFIX + uid, () => changed);
  }

  addToken(uid: string, token: string): void {
    const [known, digest] = [this.#pods.get(uid), digestOf(token)];
    if (!known || known.tokens.includes(digest)) return;
    const tokens = [...known.tokens, digest].slice(-TOKENS_MAX);
    this.update(uid, { tokens, rejected: known.rejected.filter((each) => tokens.includes(each)) });
  }

  /** Returns the token's service account, if the agent gave the token to this pod. */
  findAccount(uid: string, token: string): { readonly account: string; readonly isRejected: boolean } | undefined {
    const [known, digest] = [this.#pods.get(uid), digestOf(token)];
    if (!known?.tokens.includes(digest)) return undefined;
    // The order is not worth a write of its own.
    this.#pods.set(uid, { ...known, tokens: [...known.tokens.filter((each) => each !== digest), digest] });
    return { account: known.account, isRejected: known.rejected.includes(digest) };
  }

  setRejected(uid: string, token: string, isRejected: boolean): void {
    const digest = digestOf(token);
    const others = this.#pods.get(uid)?.rejected.filter((each) => each !== digest) ?? [];
    this.update(uid, { rejected: isRejected ? [...others, digest] : others });
  }

  retainOnly(uids: ReadonlySet<string>): void {
    for (const uid of this.#pods.keys()) {
      if (uids.has(uid)) continue;
      this.#pods.delete(uid);
      this.files.remove(PREFIX + uid);
    }
  }
}
