/**
 * ValidatingAdmissionWebhook: calls all matching webhooks in parallel with the object that would be stored. When all
 * have finished, the denial that arrived first is thrown.
 */
import { validatingWebhookConfiguration } from '../../schemas/kinds/admission/webhook-configuration.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import type { Invocation } from '../webhooks/admission-webhook.js';
import { RegisteredWebhooks, type WebhookRegistryDependencies } from '../webhooks/registered-webhooks.js';
import type { WebhookCaller } from '../webhooks/webhook-caller.js';

export function validatingAdmissionWebhook(deps: WebhookRegistryDependencies, caller: WebhookCaller): AdmissionPlugin {
  const registered = new RegisteredWebhooks(deps, validatingWebhookConfiguration.type);
  return {
    name: 'ValidatingAdmissionWebhook',
    isExternal: true,
    handles: (write) => registered.mayMatch(write),
    ignoresUpdate: (update) => registered.ignores(update),
    onChange: (listener) => registered.onChange(listener),
    async check(request) {
      const selected: Invocation[] = [];
      for (const invocation of await registered.matching(request))
        if (await registered.selects(invocation, request)) selected.push(invocation);
      const rejections: unknown[] = [];
      const evaluate = (invocation: Invocation, index: number) =>
        caller
          .call(invocation, request, false, `round_0_index_${index}`)
          .catch((error: unknown) => void rejections.push(error));
      await Promise.all(selected.map(evaluate));
      if (rejections.length > 0) throw rejections[0];
    },
  };
}
