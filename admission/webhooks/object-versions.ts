/**
 * Converts a write's objects to the version that a webhook matched, and back. Custom resources may need a conversion
 * webhook for this.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { webhookConversion, type WebhookDependencies } from '../../runtime/webhooks/webhook-conversion.js';
import { convertToVersion } from '../matching/convert-to-version.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { hasOwnKind } from '../matching/write-names.js';

export class ObjectVersions {
  constructor(private readonly deps: WebhookDependencies & { readonly kinds: KindCatalog }) {}

  /** Rejects with a StatusError if conversion fails. */
  async toWebhookVersion(version: KindDefinition, request: AdmissionRequest): Promise<AdmissionRequest> {
    const { definition, object, oldObject } = request;
    if (version === definition) return request;
    const turned = (one: KubeObject | undefined) => one && this.#converted(version, one, request);
    return { ...request, object: await turned(object), oldObject: await turned(oldObject) };
  }

  /**
   * The inverse of `toWebhookVersion`: converts an object back to the request's version. Rejects with a StatusError on
   * failure.
   */
  async fromWebhookVersion(
    version: KindDefinition,
    object: KubeObject,
    request: AdmissionRequest,
  ): Promise<KubeObject> {
    const { definition, subresource, operation } = request;
    if (version === definition) return object;
    return this.#converted(definition, object, { definition: version, subresource, operation });
  }

  async #converted(
    version: KindDefinition,
    object: KubeObject,
    write: Pick<AdmissionRequest, 'definition' | 'subresource' | 'operation'>,
  ): Promise<KubeObject> {
    const { definition, subresource } = write;
    const type = this.deps.kinds.customType(definition.type)?.definition;
    if (type?.spec.conversion?.strategy !== 'Webhook' || hasOwnKind(definition, subresource))
      return convertToVersion(version, object, write);
    const [converted] = await webhookConversion(type, this.deps)([object], apiVersionOf(version));
    return converted!;
  }
}
