/** ImagePolicyWebhook: asks a webhook whether a pod's images may run. */
import type { ImagePolicy } from '../../configuration/image-policy.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
import { isJsonObject, type JsonObject } from '../../../schemas/patch/json-value.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { ResponseCache } from '../../../runtime/webhooks/response-cache.js';
import type { PostReview } from '../../../runtime/webhooks/post-json.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';

const TIMEOUT_MS = 30_000;
const AUDIT_PREFIX = 'imagepolicywebhook.image-policy.k8s.io/';
const DEBUGGING = 'ephemeralcontainers';

interface Verdict {
  readonly isAllowed: boolean;
  readonly reason: string;
  readonly annotations: JsonObject;
}

/** Ephemeral containers are reviewed only on their own subresource, and without the other containers. */
function imagesOf({ spec }: Pod, subresource: string): readonly { readonly image: string | undefined }[] {
  const { containers, initContainers = [], ephemeralContainers = [] } = spec;
  const all = subresource === DEBUGGING ? ephemeralContainers : [...containers, ...initContainers];
  return all.map(({ image }) => ({ image }));
}

function specOf({ object, subresource }: AdmissionRequest & { readonly object: KubeObject }) {
  const { annotations = {}, namespace } = object.metadata;
  const matching = Object.entries(annotations).filter(([key]) => key.includes('.image-policy.k8s.io/'));
  return { containers: imagesOf(object as Pod, subresource), annotations: Object.fromEntries(matching), namespace };
}

/** Throws if the response is malformed. */
function verdictIn(review: unknown): Verdict {
  const status = isJsonObject(review) ? review['status'] : undefined;
  if (!isJsonObject(status)) throw new Error('the webhook response has no status');
  const { allowed, reason, auditAnnotations } = status;
  return {
    isAllowed: allowed === true,
    reason: typeof reason === 'string' ? reason : '',
    annotations: isJsonObject(auditAnnotations) ? auditAnnotations : {},
  };
}

export function imagePolicyWebhook(rules: ImagePolicy, post: PostReview, clock: Clock): AdmissionPlugin {
  const answers = new ResponseCache<Verdict>(clock);
  const ask = async (spec: object): Promise<Verdict> => {
    const question = JSON.stringify(spec);
    const known = answers.get(question);
    if (known) return known;
    const review = { kind: 'ImageReview', apiVersion: 'imagepolicy.k8s.io/v1alpha1', spec };
    const verdict = verdictIn(await post(review, TIMEOUT_MS));
    answers.set(question, verdict, verdict.isAllowed ? rules.allowTtlMs : rules.denyTtlMs);
    return verdict;
  };
  return {
    name: 'ImagePolicyWebhook',
    handles: ({ definition, operation, subresource }) =>
      definition.type === 'pods' &&
      (operation === 'CREATE' || operation === 'UPDATE') &&
      (subresource === '' || subresource === DEBUGGING),
    async check(request) {
      const { object, originator } = request;
      if (!object) return;
      const refuse = (reason: string): never => {
        throw new ForbiddenError({ group: '', resource: 'pods', name: object.metadata.name }, reason);
      };
      const verdict = await ask(specOf({ ...request, object })).catch(({ message }: Error) => {
        if (!rules.defaultAllow) return refuse(message);
        originator.annotate?.(`${AUDIT_PREFIX}failed-open`, 'true');
        return undefined;
      });
      if (!verdict) return;
      for (const [key, value] of Object.entries(verdict.annotations))
        originator.annotate?.(AUDIT_PREFIX + key, String(value));
      if (verdict.isAllowed) return;
      refuse(
        verdict.reason
          ? `image policy webhook backend denied one or more images: ${verdict.reason}`
          : 'one or more images rejected by webhook backend',
      );
    },
  };
}
