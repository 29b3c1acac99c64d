/** A webhook of a MutatingWebhookConfiguration or ValidatingWebhookConfiguration, with its defaults applied. */
import type { IMutatingWebhook, IValidatingWebhook } from '../../schemas/api/admissionregistration-v1.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';

export type AdmissionWebhook = IValidatingWebhook & Pick<IMutatingWebhook, 'reinvocationPolicy'>;

export type WebhookConfiguration = KubeObject & { readonly webhooks?: readonly AdmissionWebhook[] };

/** Returns the name of the configuration that contains the webhook. */
export const configurationOf = ({ id, webhook }: Invocation): string => id.slice(0, -webhook.name.length - 1);

/** A webhook whose rules match a write. */
export interface Invocation {
  readonly webhook: AdmissionWebhook;
  /** Unique among the webhooks of one plugin. */
  readonly id: string;
  /** The version that its rules matched. */
  readonly version: KindDefinition;
}
