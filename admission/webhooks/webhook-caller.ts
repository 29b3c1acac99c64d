/** Calls one admission webhook for one write. */
import { BadRequestError, InternalError, StatusError, TimeoutError } from '../../schemas/errors.js';
import { admissionWebhooks as limits } from '../../schemas/limits.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { PostJson } from '../../runtime/webhooks/post-json.js';
import { type WebhookClientConfig, webhookTarget } from '../../runtime/webhooks/webhook-target.js';
import type { AdmissionRequest, WriteOptions } from '../../runtime/writes/admission-plugin.js';
import { reviewOf, reviewVersionOf } from './admission-review.js';
import type { AdmissionWebhook, Invocation } from './admission-webhook.js';
import { ObjectVersions } from './object-versions.js';
import { parseReviewResponse, type ReviewResponse } from './review-response.js';

export interface WebhookCallerDependencies {
  readonly caches: ResourceCaches;
  readonly kinds: KindCatalog;
  readonly clock: Clock;
  readonly random: Random;
  readonly post: PostJson;
}

const HARMLESS: readonly string[] = ['None', 'NoneOnDryRun'];

export class WebhookCaller {
  /**
   * The deadline for all webhooks of a write. Keyed by its options, which are the same object in all stages and
   * attempts.
   */
  readonly #deadlines = new WeakMap<WriteOptions, number>();

  readonly versions: ObjectVersions;

  constructor(private readonly deps: WebhookCallerDependencies) {
    this.versions = new ObjectVersions(deps);
  }

  /**
   * Returns the webhook's patch, if any. The objects in `request` must be in the version that it matched. `mayChange`
   * allows a patch, and `invocationKey` identifies the call in audit annotations.
   *
   * Throws a StatusError if the webhook denies the write, or if the call fails and the failure policy is not Ignore.
   */
  async call(
    invocation: Invocation,
    request: AdmissionRequest,
    mayChange: boolean,
    invocationKey: string,
  ): Promise<unknown> {
    const { webhook } = invocation;
    const { name, sideEffects, failurePolicy } = webhook;
    if (request.dryRun && !HARMLESS.includes(sideEffects))
      throw new BadRequestError(`admission webhook ${JSON.stringify(name)} does not support dry run`);
    if (this.#remainingMs(request) <= 0) throw timeoutError();
    try {
      const answer = await this.#review(invocation, request, mayChange);
      // A loop, because there may be too many warnings to spread as arguments.
      for (const warning of answer.warnings) request.warnings.push(warning);
      this.#annotate(name, answer, request);
      if (!answer.isAllowed) throw denial(name, answer.result);
      return answer.patch;
    } catch (error) {
      if (error instanceof StatusError) throw error;
      if (failurePolicy !== 'Ignore')
        throw new InternalError(`failed calling webhook ${JSON.stringify(name)}: ${(error as Error).message}`);
      if (this.#remainingMs(request) <= 0) throw timeoutError();
      const kind = mayChange ? 'mutation' : 'validating';
      request.originator.annotate?.(`failed-open.${kind}.webhook.admission.k8s.io/${invocationKey}`, name);
      return undefined;
    }
  }

  #annotate(name: string, { annotations }: ReviewResponse, { originator: { annotate } }: AdmissionRequest): void {
    if (!annotate) return;
    for (const [key, value] of Object.entries(annotations)) annotate(`${name}/${key}`, String(value));
  }

  #remainingMs({ options }: AdmissionRequest): number {
    const now = this.deps.clock.monotonic();
    const endMs = this.#deadlines.get(options) ?? now + limits.requestMs;
    this.#deadlines.set(options, endMs);
    return endMs - now;
  }

  async #review(invocation: Invocation, request: AdmissionRequest, mayChange: boolean): Promise<ReviewResponse> {
    const { webhook, version } = invocation;
    const { admissionReviewVersions, timeoutSeconds, clientConfig } = webhook;
    const reviewVersion = reviewVersionOf(admissionReviewVersions);
    if (!reviewVersion) throw new Error('webhook does not accept known AdmissionReview versions (v1, v1beta1)');
    const uid = this.deps.random.uuid();
    const review = reviewOf(request, version, uid, reviewVersion);
    const timeoutMs = Math.min(this.#remainingMs(request), (timeoutSeconds ?? limits.timeoutSeconds) * 1_000);
    const response = await this.#post(clientConfig, review, timeoutMs).catch((error: Error) => {
      throw new Error(`failed to call webhook: ${error.message}`);
    });
    return parseReviewResponse(response, { uid, apiVersion: review.apiVersion, mayChange });
  }

  async #post(config: AdmissionWebhook['clientConfig'], review: unknown, timeoutMs: number): Promise<unknown> {
    const target = await webhookTarget(config as WebhookClientConfig, this.deps, timeoutMs);
    return this.deps.post({ ...target, responseBytesMax: limits.responseBytesMax }, review);
  }
}

const timeoutError = () => new TimeoutError('Timeout: request did not complete within requested timeout');

function denial(name: string, { code, reason, message, details }: ReviewResponse['result']): StatusError {
  const problem = message || reason;
  const by = `admission webhook ${JSON.stringify(name)} denied the request`;
  return new StatusError(code, reason, problem ? `${by}: ${problem}` : `${by} without explanation`, details);
}
