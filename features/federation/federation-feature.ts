/** Makes a cluster the hub or a member of a federation, and places workloads in sites by the same rules. */
import { streamLimits } from '../../gateway/streams/stream-limits.js';
import { multiclusterDefinitions } from '../../schemas/federation/multicluster-definitions.js';
import { placementDefinitions } from '../../schemas/federation/placement-definitions.js';
import { serviceDefinitions } from '../../schemas/federation/service-definitions.js';
import type { Feature } from '../feature.js';
import { federatedDeletion } from './admission/federated-deletion.js';
import { federatedNamespaces, federatedPods } from './admission/federated-namespaces.js';
import { allocationWriters } from './admission/federated-workloads.js';
import { placementMetadata } from './admission/placement-metadata.js';
import { placementRules } from './admission/placement-rules.js';
import { FederationRoutes } from './api/federation-routes.js';
import { memberBidsOn } from './ask-member.js';
import { FederationController } from './controller/federation-controller.js';
import { SitePlacementController } from './controller/sites/site-placement-controller.js';
import { memberLinkDefinition } from './links/member-link-definition.js';
import { builtInAgent } from './membership/built-in-agent.js';
import { MemberAgentController } from './membership/member-agent-controller.js';
import { rolloutRetention } from './admission/rollout-retention.js';

export const federationFeature = (): Feature => ({
  name: 'federation',
  definitions: [placementDefinitions, multiclusterDefinitions, serviceDefinitions],
  plugins: ({ lookup, kinds, authorizer }) => ({
    afterNamespaceLifecycle: [
      federatedNamespaces(authorizer),
      federatedPods(lookup),
      federatedDeletion(lookup, kinds),
      rolloutRetention(lookup, kinds),
      placementMetadata(lookup),
      allocationWriters(authorizer),
      placementRules({ lookup, kinds, authorizer }),
    ],
  }),
  // Its own proxy, so that watches of members cannot use up the connections to pods and aggregated APIs.
  gateway: (deps) => ({
    federation: new FederationRoutes({ ...deps, proxy: deps.createProxy(streamLimits.memberSessionsMax) }),
  }),
  actorTypes: ['member-link'],
  host({ bus, caches, kinds }) {
    const bids = memberBidsOn(bus);
    const storeGenerationOf = async (type: string) => (await caches.of(type)).storeGeneration;
    return {
      actors: [memberLinkDefinition(caches)],
      memberBids: bids,
      controllers: (process) => [
        new FederationController({ bids, storeGenerationOf, kinds }),
        new SitePlacementController(kinds),
        ...(process ? [new MemberAgentController(builtInAgent(process, process.api, process.tokens))] : []),
      ],
    };
  },
});
