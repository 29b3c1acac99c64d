/**
 * Binds one pod and determines the outcome despite failures. The pod's reservation may be released only once the
 * outcome is known.
 */
import { BackOff } from '../../../schemas/back-off.js';
import { StatusError } from '../../../schemas/errors.js';
import { type ObjectKey, type Pod, splitKey } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { AdmittedBinding } from '../../../schemas/messages/auction.js';
import type { Bind, Guard, Written } from '../../../schemas/messages/resource.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { isRetryableRejection } from '../retryable-rejection.js';
import type { BindWindow } from './bind-window.js';

export interface Binding {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  readonly guards: readonly Guard[];
  /** Labels and annotations from another scheduler's Binding. */
  readonly binding?: AdmittedBinding | undefined;
}

/**
 * The outcome of a bind:
 * - `bound`: the pod is bound as of `revision`.
 * - `gone`: the pod was deleted or is bound to another node.
 * - `refused`: the pod is still unbound, for the reason in `why`.
 */
export type BindOutcome =
  | { readonly kind: 'bound'; readonly revision: number }
  | { readonly kind: 'gone' }
  | { readonly kind: 'refused'; readonly why: string };

const BUDGET_MS = 10_000;
const RETRY_DELAY_MIN_MS = 100;
const RETRY_DELAY_MAX_MS = 5_000;

/** Errors after which the bind is retried, because they do not settle its outcome. */
const isOutcomeUnknown = (error: unknown): boolean =>
  !(error instanceof StatusError) || error.code >= 500 || error.code === 429;

/**
 * Retries the bind with exponential backoff until it succeeds or is definitely rejected. Rejects only if `signal`
 * aborts.
 */
export async function bindUntilKnown(
  client: ResourceClient,
  clock: Clock,
  binding: Binding,
  newId: () => string,
  signal: AbortSignal,
  window?: BindWindow,
): Promise<BindOutcome> {
  const { key, uid, node, guards, binding: given } = binding;
  const message: Bind = { uid, node, guards, ...(given && { ...given, isAdmitted: true }) };
  let askId = newId();
  const backoff = new BackOff(RETRY_DELAY_MIN_MS, RETRY_DELAY_MAX_MS);
  const send = (): Promise<Written> => {
    signal.throwIfAborted();
    return client.bind(key, message, { askId, budgetMs: BUDGET_MS });
  };
  for (;;) {
    try {
      return bound(await (window ? window.run(splitKey(key).namespace ?? '', send) : send()));
    } catch (error) {
      if (signal.aborted) throw error;
      const reason = error instanceof Error ? error.message : String(error);
      if (!isOutcomeUnknown(error)) return await readOutcome(client, binding, reason);
      if (isRetryableRejection(error)) askId = newId();
    }
    await sleep(clock, backoff.next(), signal);
  }
}

function bound(written: Written): BindOutcome {
  return { kind: 'bound', revision: decodeResourceVersion(written.stored.resourceVersion)?.revision ?? 0 };
}

/** A rejection only means that this attempt had no effect. A fenced read shows the pod's actual state. */
async function readOutcome(client: ResourceClient, { key, uid, node }: Binding, why: string): Promise<BindOutcome> {
  const stored = await client.read('pods', key).catch(() => null);
  // Even if the read fails, the rejection shows that this bind did not take effect.
  if (stored === null) return { kind: 'refused', why };
  const pod = stored?.object as Pod | undefined;
  if (!stored || pod?.metadata.uid !== uid) return { kind: 'gone' };
  if (pod.spec.nodeName === node) {
    return { kind: 'bound', revision: decodeResourceVersion(stored.resourceVersion)?.revision ?? 0 };
  }
  if (pod.spec.nodeName || pod.metadata.deletionTimestamp !== undefined) return { kind: 'gone' };
  return { kind: 'refused', why };
}
