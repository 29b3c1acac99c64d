/** Binds one reserved pod and finds out, whatever happens on the way, whether it is bound: a reservation ends only when that is known. */
import { StatusError } from '../../../schemas/errors.js';
import type { ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { AdmittedBinding } from '../../../schemas/messages/auction.js';
import type { Bind, Guard, Written } from '../../../schemas/messages/resource.js';
import type { ResourceClient } from '../../../runtime/admission/resource-client.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { isRetryableRejection } from '../refusals.js';

export interface Binding {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  readonly guards: readonly Guard[];
  /** What another scheduler gives the pod. */
  readonly binding?: AdmittedBinding | undefined;
}

/** bound: `revision` of pods at which it is. refused: not bound, though the pod still waits; `why` in words. gone: no such pod, or bound elsewhere. */
export type BindOutcome =
  | { readonly kind: 'bound'; readonly revision: number }
  | { readonly kind: 'gone' }
  | { readonly kind: 'refused'; readonly why: string };

const BUDGET_MS = 10_000;
const RETRY_DELAY_MIN_MS = 100;
const RETRY_DELAY_MAX_MS = 5_000;

/** What a caller cannot know to have failed. */
const isOutcomeUnknown = (error: unknown): boolean =>
  !(error instanceof StatusError) || error.code >= 500 || error.code === 429;

/**
 * Repeats until the store has said yes or no, or a fenced read shows the pod. Rejects only when `signal` aborts. */
export async function bindUntilKnown(
  client: ResourceClient,
  clock: Clock,
  binding: Binding,
  newId: () => string,
  signal: AbortSignal,
): Promise<BindOutcome> {
  const { key, uid, node, guards, binding: given } = binding;
  const message: Bind = { uid, node, guards, ...(given && { ...given, isAdmitted: true }) };
  let askId = newId();
  for (let delayMs = RETRY_DELAY_MIN_MS; ; delayMs = Math.min(delayMs * 2, RETRY_DELAY_MAX_MS)) {
    try {
      return bound(await client.bind(key, message, { askId, budgetMs: BUDGET_MS }));
    } catch (error) {
      if (signal.aborted) throw error;
      const why = error instanceof Error ? error.message : String(error);
      if (!isOutcomeUnknown(error)) return await readOutcome(client, binding, why);
      if (isRetryableRejection(error)) askId = newId();
    }
    await sleep(clock, delayMs, signal);
  }
}

function bound(written: Written): BindOutcome {
  return { kind: 'bound', revision: decodeResourceVersion(written.stored.resourceVersion)?.revision ?? 0 };
}

/** A refusal says that this try did nothing; a fenced read says what is. */
async function readOutcome(client: ResourceClient, { key, uid, node }: Binding, why: string): Promise<BindOutcome> {
  const stored = await client.read('pods', key).catch(() => null);
  // Refused is known even where the read fails: nothing was bound by us.
  if (stored === null) return { kind: 'refused', why };
  const pod = stored?.object as Pod | undefined;
  if (!stored || pod?.metadata.uid !== uid) return { kind: 'gone' };
  if (pod.spec.nodeName === node) {
    return { kind: 'bound', revision: decodeResourceVersion(stored.resourceVersion)?.revision ?? 0 };
  }
  if (pod.spec.nodeName || pod.metadata.deletionTimestamp !== undefined) return { kind: 'gone' };
  return { kind: 'refused', why };
}
