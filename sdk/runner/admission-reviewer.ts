/** Responds to the API server's AdmissionReviews with an admission rule. */
import { BadRequestError, ServiceUnavailableError } from '../../schemas/errors.js';
import { parseExactly } from '../../schemas/json/slow-json.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { type KubeObject, keyOf } from '../../schemas/meta/object.js';
import type { Admission, AdmissionRequest } from '../definitions/admission.js';
import type { Kind } from '../definitions/kind.js';
import { WEBHOOK_TIMEOUT_SECONDS } from '../manifests/webhook-manifests.js';
import { createJsonPatch } from './create-json-patch.js';
import { freeze } from './object-cache.js';
import type { ExtensionPorts } from './ports.js';
import { ReadCaches } from './read-caches.js';
import { toError, withDeadline } from './with-deadline.js';

/** Shorter than the API server's timeout, so that the user learns the cause. */
const REVIEW_MS_MAX = (WEBHOOK_TIMEOUT_SECONDS - 1) * 1_000;

export type Step = 'mutate' | 'validate';

interface ReviewRequest {
  readonly uid: string;
  readonly operation: AdmissionRequest<Kind>['operation'];
  readonly namespace?: string;
  readonly name?: string;
  readonly object?: KubeObject | null;
  readonly oldObject?: KubeObject | null;
  readonly userInfo?: { readonly username?: string; readonly groups?: readonly string[] };
  readonly dryRun?: boolean;
}

const OPERATIONS = ['CREATE', 'UPDATE', 'DELETE'];

const denial = (code: number, message: string) => ({ allowed: false, status: { code, message } });

/** A rule that is newer than an object must not keep that object from being deleted. */
function onlyFinalizes({ object, oldObject }: ReviewRequest): boolean {
  const rest = (one: KubeObject) => ({ ...one, metadata: { ...one.metadata, finalizers: [], managedFields: [] } });
  if (!object || !oldObject?.metadata.deletionTimestamp) return false;
  const isRemoval = (object.metadata.finalizers ?? []).every((name) => oldObject.metadata.finalizers?.includes(name));
  return isRemoval && deepEqual(rest(object), rest(oldObject));
}

export class AdmissionReviewer {
  isReady = false;
  readonly #reads: ReadCaches;

  constructor(
    private readonly rule: Admission,
    private readonly ports: ExtensionPorts,
  ) {
    this.#reads = new ReadCaches(rule, ports);
  }

  /** Rejects only if `signal` aborts before the caches are filled. */
  async start(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#reads.caches.map((cache) => cache.start(signal)));
    this.isReady = true;
  }

  /** Throws a StatusError if `body` is no AdmissionReview, or the caches are not filled yet. */
  async review(step: Step, body: unknown): Promise<object> {
    const request = (body as { request?: ReviewRequest } | null)?.request;
    if (typeof request?.uid !== 'string' || !(request.object ?? request.oldObject)?.metadata)
      throw new BadRequestError('the body is not an AdmissionReview with an object');
    if (!OPERATIONS.includes(request.operation))
      throw new BadRequestError('the operation must be CREATE, UPDATE or DELETE');
    if (!this.isReady) throw new ServiceUnavailableError('the extension is still filling its caches');
    const { clock, logger } = this.ports;
    const warnings: string[] = [];
    const deadline = { ms: REVIEW_MS_MAX, what: step };
    const decide = (signal: AbortSignal) => this.#decide(step, request, warnings, signal);
    const verdict = await withDeadline(clock, deadline, decide).catch((thrown) => {
      const error = toError(thrown);
      logger.warn({ key: keyOf(request.namespace, request.name ?? ''), error }, `${step} failed`);
      const message = `the extension ${this.rule.name} failed: ${error.message}`;
      if (this.rule.failurePolicy === 'Fail') return denial(500, message);
      warnings.push(message);
      return { allowed: true };
    });
    const response = { uid: request.uid, ...verdict, ...(warnings.length > 0 && { warnings }) };
    return { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response };
  }

  async #decide(step: Step, review: ReviewRequest, warnings: string[], signal: AbortSignal): Promise<object> {
    const { operation, userInfo, dryRun = false } = review;
    if (onlyFinalizes(review) || (step === 'mutate' && operation === 'DELETE')) return { allowed: true };
    const original = (review.object ?? review.oldObject)!;
    const namespace = this.rule.kind.namespaced ? review.namespace : undefined;
    // A change in `validate` would be lost, so it throws.
    const object = step === 'mutate' ? cloneJson(original) : freeze(original);
    const user = { name: userInfo?.username ?? '', groups: userInfo?.groups ?? [] };
    const request = { operation, object, oldObject: freeze(review.oldObject ?? undefined), user, dryRun };
    const warn = (message: string) => void warnings.push(String(message).replaceAll(/\p{Cc}+/gu, ' '));
    const context = { ...this.#reads.context({ key: keyOf(namespace, review.name ?? ''), namespace, signal }), warn };
    if (step === 'validate') {
      const reason: unknown = await this.rule.validate?.(request, context);
      if (reason === undefined) return { allowed: true };
      // `false` could mean either, and guessing wrong would admit what the rule forbids.
      if (typeof reason !== 'string' || reason === '') throw new Error('validate must return a reason or undefined');
      return denial(403, reason);
    }
    const result: unknown = await this.rule.mutate?.(request, context);
    // It may be a modified copy, or a reason to reject the write.
    if (result !== undefined) throw new Error('mutate must modify request.object in place, and return nothing');
    const patch = createJsonPatch(original, parseExactly(JSON.stringify(request.object)));
    if (patch.length === 0) return { allowed: true };
    return { allowed: true, patchType: 'JSONPatch', patch: Buffer.from(JSON.stringify(patch)).toString('base64') };
  }
}
