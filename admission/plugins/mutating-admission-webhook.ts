/** MutatingAdmissionWebhook: calls webhooks in sequence, each with the result of the previous one. */
import { mutatingWebhookConfiguration } from '../../schemas/kinds/admission/webhook-configuration.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { AdmissionPlugin, AdmissionRequest, WriteOptions } from '../../runtime/writes/admission-plugin.js';
import { configurationOf, type Invocation } from '../webhooks/admission-webhook.js';
import { withIdentityOf, withoutIdentity } from '../webhooks/new-identity.js';
import { callMutatingWebhook } from '../webhooks/object-change.js';
import { RegisteredWebhooks, type WebhookRegistryDependencies } from '../webhooks/registered-webhooks.js';
import { ReinvocationTracker } from '../webhooks/reinvocation-tracker.js';
import type { WebhookCaller } from '../webhooks/webhook-caller.js';

/** Annotates the audit event with whether the webhook mutated the object. */
function annotateMutation(
  invocation: Invocation,
  { originator }: AdmissionRequest,
  invocationKey: string,
  mutated: boolean,
): void {
  const value = { configuration: configurationOf(invocation), webhook: invocation.webhook.name, mutated };
  originator.annotate?.(`mutation.webhook.admission.k8s.io/${invocationKey}`, JSON.stringify(value));
}

export function mutatingAdmissionWebhook(deps: WebhookRegistryDependencies, caller: WebhookCaller): AdmissionPlugin {
  const registered = new RegisteredWebhooks(deps, mutatingWebhookConfiguration.type);
  /** Keyed by the write's options, which are the same object in both rounds. */
  const firstRounds = new WeakMap<WriteOptions, ReinvocationTracker>();

  /** Returns the object after all webhooks, or `request.object` itself if none mutated it. */
  async function afterAll(request: AdmissionRequest, round: 1 | 2): Promise<KubeObject | undefined> {
    let { object } = request;
    const calls = (round === 2 && firstRounds.get(request.options)) || new ReinvocationTracker();
    if (round === 1) firstRounds.set(request.options, calls);
    else calls.begin(object);
    for (const [index, invocation] of (await registered.matching(request)).entries()) {
      const { id, webhook } = invocation;
      if (round === 2 && !calls.isDue(id)) continue;
      const next = { ...request, object };
      if (!(await registered.selects(invocation, next))) continue;
      const invocationKey = `round_${round - 1}_index_${index}`;
      const changed = await callMutatingWebhook(invocation, next, caller, invocationKey);
      annotateMutation(invocation, request, invocationKey, changed !== undefined);
      if (changed) {
        object = changed;
        calls.changed();
      }
      if (webhook.reinvocationPolicy === 'IfNeeded') calls.called(id);
    }
    calls.finish(object);
    return object;
  }

  return {
    name: 'MutatingAdmissionWebhook',
    isExternal: true,
    handles: (write) => registered.mayMatch(write),
    ignoresUpdate: (update) => registered.ignores(update),
    onChange: (listener) => registered.onChange(listener),
    async change(request, round) {
      const { object, operation, subresource } = request;
      if (!object || operation !== 'CREATE' || subresource !== '') return afterAll(request, round);
      const shown = withoutIdentity(object);
      const changed = await afterAll({ ...request, object: shown }, round);
      return changed && changed !== shown ? withIdentityOf(object, changed) : undefined;
    },
  };
}
