/** Validates `spec.conversion` of a CRD. */
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { checkClientConfig } from '../kinds/admission/webhook-client-config.js';
import { forbidden, invalid, notSupported, pushInvalid, required } from '../meta/field-errors.js';
import { dns1035Label } from '../meta/names.js';
import type { CustomResourceDefinition } from './definition.js';

/** The supported versions of ConversionReview. */
const REVIEWS: readonly string[] = ['v1', 'v1beta1'];
const STRATEGIES: readonly string[] = ['None', 'Webhook'];

type Conversion = NonNullable<CustomResourceDefinition['spec']['conversion']>;

/** Errors use the field paths of Kubernetes' internal type, which has no `webhook` level. */
export function checkConversion(errors: Errors, { strategy, webhook }: Conversion, path: Path): void {
  const config = path.child('webhookClientConfig');
  const versions = path.child('conversionReviewVersions');
  if (!strategy) errors.push(required(path.child('strategy')));
  else if (!STRATEGIES.includes(strategy)) errors.push(notSupported(path.child('strategy'), strategy, STRATEGIES));
  if (strategy === 'Webhook') {
    if (webhook?.clientConfig) checkClientConfig(errors, config, webhook.clientConfig);
    else errors.push(required(config, 'required when strategy is set to Webhook'));
    checkReviewVersions(errors, webhook?.conversionReviewVersions ?? [], versions);
    return;
  }
  const reason = 'should not be set when strategy is not set to Webhook';
  if (webhook?.clientConfig) errors.push(forbidden(config, reason));
  if (webhook?.conversionReviewVersions?.length) errors.push(forbidden(versions, reason));
}

function checkReviewVersions(errors: Errors, versions: readonly string[], path: Path): void {
  if (versions.length === 0) {
    errors.push(required(path));
    return;
  }
  for (const [at, version] of versions.entries()) {
    if (versions.indexOf(version) < at) errors.push(invalid(path.index(at), version, 'duplicate version'));
    else pushInvalid(errors, path.index(at), version, dns1035Label(version));
  }
  if (versions.some((version) => REVIEWS.includes(version))) return;
  errors.push(invalid(path, versions, `must include at least one of ${REVIEWS.join(', ')}`));
}
