/**
 * Converts custom resources by webhook. Objects are sent in one ConversionReview, and the response is checked against
 * what a conversion may change.
 */
import type { Random } from '../process/random.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import { StatusError } from '../../schemas/errors.js';
import { freshness as limits } from '../../schemas/limits.js';
import type { KubeObject, ObjectMeta } from '../../schemas/meta/object.js';
import type { PostJson } from './post-json.js';
import { type WebhookClientConfig, webhookTarget } from './webhook-target.js';

/** Converts objects to `apiVersion`, preserving their order. */
export type Convert = (objects: readonly KubeObject[], apiVersion: string) => Promise<readonly KubeObject[]>;

export interface WebhookDependencies {
  readonly caches: ResourceCaches;
  readonly random: Pick<Random, 'next' | 'uuid'>;
  readonly post: PostJson;
}

interface Review {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly response?: {
    readonly uid?: string;
    readonly convertedObjects?: readonly KubeObject[];
    readonly result?: { readonly status?: string; readonly message?: string };
  };
}

const group = 'apiextensions.k8s.io';

/** Creates the conversion function for a CRD. It rejects with a StatusError worded as in Kubernetes. */
export function webhookConversion(definition: KubeObject, dependencies: WebhookDependencies): Convert {
  const { webhook } = (definition as unknown as CustomResourceDefinition).spec.conversion!;
  const reviewVersion = webhook!.conversionReviewVersions.find((version) => version === 'v1' || version === 'v1beta1');
  return async (objects, desiredAPIVersion) => {
    const about = describeObjects(objects);
    if (!reviewVersion) throw conversionError('no supported conversion review versions');
    const uid = dependencies.random.uuid();
    const apiVersion = `${group}/${reviewVersion}`;
    const review = { kind: 'ConversionReview', apiVersion, request: { uid, desiredAPIVersion, objects } };
    const answer = await postReview(webhook!.clientConfig as WebhookClientConfig, review, dependencies)
      .then((response) => extractConvertedObjects(response, uid, apiVersion))
      .catch((error: Error) => {
        throw conversionError(`conversion webhook for ${about} failed: ${error.message}`);
      });
    if (answer.length !== objects.length)
      throw conversionError(
        `conversion webhook for ${about} returned ${answer.length} objects, expected ${objects.length}`,
      );
    return objects.map((object, i) => validateConverted(object, answer[i]!, desiredAPIVersion, about, i));
  };
}

async function postReview(
  config: WebhookClientConfig,
  review: object,
  dependencies: WebhookDependencies,
): Promise<Review> {
  return (await dependencies.post(await webhookTarget(config, dependencies, limits.conversionMs), review)) as Review;
}

/** Returns the converted objects of a response. Throws an Error if the response is invalid or reports a failure. */
function extractConvertedObjects(
  { apiVersion, kind, response }: Review,
  uid: string,
  expected: string,
): readonly KubeObject[] {
  const isStrict = expected.endsWith('/v1');
  if (isStrict && (apiVersion !== expected || kind !== 'ConversionReview'))
    throw new Error(
      `expected webhook response of ${expected}, Kind=ConversionReview, got ${apiVersion ?? '/'}, Kind=${kind ?? ''}`,
    );
  if (!response) throw new Error('no response provided');
  if (isStrict && response.uid !== uid)
    throw new Error(`expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(response.uid ?? '')}`);
  const { status = '', message } = response.result ?? {};
  if (status !== 'Success') throw new Error(message || `response.result.status was '${status}', not 'Success'`);
  return response.convertedObjects ?? [];
}

/** Validates a converted object and restores the original's metadata, except for labels and annotations. */
function validateConverted(original: KubeObject, object: KubeObject, apiVersion: string, about: string, index: number) {
  const refuse = (reason: string) =>
    conversionError(`conversion webhook for ${about} returned invalid converted object at index ${index}: ${reason}`);
  if (object?.apiVersion !== apiVersion)
    throw refuse(`invalid groupVersion (expected ${apiVersion}, received ${object?.apiVersion})`);
  if (object.kind !== original.kind) throw refuse(`invalid kind (expected ${original.kind}, received ${object.kind})`);
  const { metadata } = object;
  if (typeof metadata !== 'object' || metadata === null) throw refuse('missing metadata in converted object');
  for (const field of ['name', 'namespace', 'uid'] as const) {
    const [before = '', after = ''] = [original.metadata[field], metadata[field]];
    if (before !== after) throw refuse(`must have the same ${field === 'uid' ? 'UID' : field}: ${before} != ${after}`);
  }
  const { labels, annotations } = metadata;
  for (const [field, texts] of Object.entries({ labels, annotations })) {
    const invalid = Object.entries(texts ?? {}).find(([, value]) => typeof value !== 'string');
    if (invalid) throw refuse(`metadata.${field}[${invalid[0]}] must be a string`);
  }
  return { ...object, metadata: { ...original.metadata, labels, annotations } as ObjectMeta };
}

function describeObjects([first]: readonly KubeObject[]): string {
  return `${first?.apiVersion}, Kind=${first?.kind}`;
}

const conversionError = (message: string) => new StatusError(500, '', message);
