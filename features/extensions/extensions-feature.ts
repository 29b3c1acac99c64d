/** Maintains the extensions that `troupe extension deploy` has installed. */
import type { Feature } from '../feature.js';
import { WebhookCertificateController } from './webhook-certificate-controller.js';

export const extensionsFeature = (): Feature => ({
  name: 'extensions',
  host: ({ random }) => ({ controllers: () => [new WebhookCertificateController(random)] }),
});
