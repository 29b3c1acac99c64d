/** Kubernetes' resource-claim-controller. A key names a pod, a claim, or both. */
import { CLAIM_TEMPLATES } from '../../../schemas/kinds/devices/claims-of-pod.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { type ControllerContext, done } from '../../../runtime/reconcile/controller.js';
import type { ViewSpec } from '../../../runtime/views/view.js';
import type { Reconciler } from '../on-demand-controller.js';
import { claimPodsView, claimsView, isDone } from './claim-views.js';
import { type ClaimTemplate, generateClaims } from './generate-claims.js';
import { releaseClaim } from './release-claim.js';

const templatesView: ViewSpec<ClaimTemplate> = {
  type: CLAIM_TEMPLATES,
  project: ({ spec }) => spec as ClaimTemplate,
};

export async function startClaimReconciler(context: ControllerContext): Promise<Reconciler> {
  const { views, events } = context;
  const [pods, claims, templates] = await Promise.all([
    views.of(claimPodsView),
    views.of(claimsView),
    views.of(templatesView),
  ]);
  context.watch(pods, (pod, key) => (isDone(pod) ? [] : [key]));
  context.watchChanges(pods, ({ key, before, after }) => {
    const isUnchanged = after && !isDone(after) && after.metadata.uid === (before ?? after).metadata.uid;
    return isUnchanged ? [] : [...claims.by('pod', key)].map(keyOfObject);
  });
  context.watch(claims, (_, key) => [key, ...[...pods.by('claim', key)].map(keyOfObject)]);
  context.watch(templates, (_, key) => [...pods.by('template', key)].map(keyOfObject));
  return {
    async reconcile(key, client) {
      const [pod, claim] = [pods.get(key), claims.get(key)];
      if (claim) await releaseClaim(claim, { client, pods });
      if (pod) await generateClaims(pod, { client, claims, templates, events });
      return done;
    },
  };
}
