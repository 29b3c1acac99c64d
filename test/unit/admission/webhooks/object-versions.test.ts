import test from 'ava';
import type { AdmissionRequest } from '../../../../runtime/writes/admission-plugin.js';
import { ObjectVersions } from '../../../../admission/webhooks/object-versions.js';
import { deriveCustomType } from '../../../../runtime/kinds/custom-type.js';
import { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { PostJson } from '../../../../runtime/webhooks/post-json.js';
import { aDefinition, aWidget } from '../../schemas/custom/a-definition.js';

/** A conversion webhook: `size` in v1 is `width` in v2. */
const convert: PostJson = async (_, review: any) => {
  const { uid, desiredAPIVersion, objects } = review.request;
  const convertedObjects = objects.map(({ spec, ...object }: any) => ({
    ...object,
    apiVersion: desiredAPIVersion,
    spec: desiredAPIVersion.endsWith('/v2') ? { width: spec.size } : { size: spec.width },
  }));
  return { ...review, request: undefined, response: { uid, convertedObjects, result: { status: 'Success' } } };
};

test('a custom resource goes through its conversion webhook for an admission webhook of another version', async (t) => {
  const definition = aDefinition({ type: 'object' });
  const [v1] = definition.spec.versions;
  const clientConfig = { url: 'https://convert.example.com' };
  const type = deriveCustomType({
    ...definition,
    spec: {
      ...definition.spec,
      versions: [v1!, { ...v1!, name: 'v2', storage: false }],
      conversion: { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig } },
    },
  });
  const kinds = new KindCatalog([]);
  kinds.setCustomType('widgets.example.com', type);
  const caches: any = {};
  const versions = new ObjectVersions({ kinds, caches, random: new SystemRandom(), post: convert });
  const [first, second] = type.versions;
  const asked = { definition: first, subresource: '', operation: 'UPDATE', object: aWidget({ size: 3 }) };
  const request = { ...asked, oldObject: aWidget({ size: 2 }) } as AdmissionRequest;
  const shown = await versions.toWebhookVersion(second!, request);
  t.deepEqual([shown.object?.apiVersion, shown.object?.['spec']], ['example.com/v2', { width: 3 }]);
  t.deepEqual(shown.oldObject?.['spec'], { width: 2 });
  const taken = await versions.fromWebhookVersion(second!, { ...shown.object!, spec: { width: 5 } }, request);
  t.deepEqual([taken.apiVersion, taken['spec']], ['example.com/v1', { size: 5 }]);
  t.is(await versions.toWebhookVersion(first!, request), request);
});
