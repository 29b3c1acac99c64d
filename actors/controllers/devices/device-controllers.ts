/** The controllers of dynamic resource allocation. A cluster without its objects loads nothing else of this directory. */
import { CLAIM_TEMPLATES, RESOURCE_CLAIMS, TAINT_RULES } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { Controller } from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import { OnDemandController } from '../on-demand-controller.js';

export const resourceClaimController = (): Controller =>
  new OnDemandController({
    name: 'resource-claim-controller',
    home: podsHome,
    concurrency: 16,
    types: [RESOURCE_CLAIMS, CLAIM_TEMPLATES],
    load: async (context) => (await import('./claim-reconciler.js')).startClaimReconciler(context),
  });

export const deviceTaintController = (): Controller =>
  new OnDemandController({
    name: 'device-taint-eviction-controller',
    home: podsHome,
    concurrency: 8,
    types: [RESOURCE_CLAIMS, TAINT_RULES],
    load: async (context) => (await import('./taint-evictor.js')).TaintEvictor.start(context),
  });
