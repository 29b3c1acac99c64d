import test from 'ava';
import { controllerShards, controllers } from '../../../../actors/controllers/registry.js';
import { podsView } from '../../../../actors/controllers/pod-view.js';
import { schedulerActors } from '../../../../actors/scheduler/definitions.js';
import { type Controller, done } from '../../../../runtime/reconcile/controller.js';
import { firstRanked, collectHomes, podsHome } from '../../../../runtime/shards/ranking.js';
import { controllerType, slotOf } from '../../../../runtime/snapshots/slots.js';
import type { ViewSpec } from '../../../../runtime/views/view.js';
import { frontProxy, inertCa } from '../../../../simulator/cluster/stand-ins.js';
import { noApis, noServers } from '../../../harness/stage/remote-servers.js';
import { Stage } from '../../../harness/stage/controller-fakes.js';
import { SitePlacementController } from '../../../../features/federation/controller/sites/site-placement-controller.js';
import { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import { kinds } from '../../../../schemas/kind-registry.js';

const dependencies = {
  namespaceGuards: { close: async () => {}, sweep: async () => {} },
  heartbeats: { connectedSinceMs: 0, lastSeen: () => 0, confirmSilent: async () => new Set<string>() },
  sites: { load: async () => {}, get: () => undefined, onChange: () => () => {} },
  explainPlacement: async () => ({ kind: 'absent' as const }),
  directories: { trash: async () => {}, undelete: async () => '', create: async () => '/disk', remove: async () => {} },
  usage: { of: async () => undefined },
  records: { getRecord: async () => undefined, putRecordIfAbsent: async (_: string, bytes: Uint8Array) => bytes },
  tokens: { issue: async () => ({ token: 'signed' }) },
  apis: noApis,
  servers: noServers,
  frontProxy,
  ca: inertCa,
  caCertificatePem: 'PEM',
  featureControllers: () => [new SitePlacementController(new KindCatalog(kinds))],
};

/** Whether the controller makes its host parse every pod change, judging by the views that it opens on start. */
async function parsesPods(controller: Controller): Promise<boolean> {
  const stage = new Stage();
  const opened: ViewSpec<unknown>[] = [];
  const open = stage.views.of.bind(stage.views);
  stage.views.of = (spec) => {
    opened.push(spec);
    return open(spec);
  };
  await stage.start(controller);
  controller.stop?.();
  return opened.some((spec) => spec.type === 'pods' && !spec.ofTies);
}

const homeless = async (all: readonly Controller[]) => {
  const found: string[] = [];
  for (const one of all) if (one.home !== podsHome && (await parsesPods(one))) found.push(one.name);
  return found;
};

test('every controller that parses all pods is placed in podsHome, and the check detects one that is not', async (t) => {
  t.deepEqual(await homeless(controllers(dependencies)), []);
  const forgetful: Controller = {
    name: 'forgetful-controller',
    concurrency: 1,
    start: async ({ views }) => void (await views.of(podsView)),
    reconcile: async () => done,
  };
  t.deepEqual(await homeless([forgetful]), ['forgetful-controller']);
});

test('controllers that share state share a shard, and every other controller has its own', (t) => {
  const groups = controllerShards(dependencies).map(({ create }) => create().map(({ name }) => name));
  t.deepEqual(
    groups.filter(({ length }) => length > 1),
    [
      ['daemon-set-controller', 'image-pull-controller'],
      // Both use one service account. The second removes the finalizer from pods whose Job is gone.
      ['job-controller', 'job-controller'],
      ['pod-garbage-collector', 'device-taint-eviction-controller'],
      [
        'node-controller',
        'site-reservation-controller',
        'taint-eviction-controller',
        'site-eviction-controller',
        'site-healing-controller',
      ],
      // The later ones were added to existing shards, so that hosts of earlier releases agree on the list of shards.
      ['pvc-protection-controller', 'pvc-protection-controller'],
      ['pv-protection-controller', 'volumeattributesclass-protection-controller'],
      ['ephemeral-volume-controller', 'resource-claim-controller'],
      ['certificate-controller', 'podcertificaterequestcleaner', 'kube-apiserver-serving-clustertrustbundle-publisher'],
      ['validatingadmissionpolicy-status-controller', 'site-placement-controller'],
    ],
  );
  const names = groups.flatMap((group) => [...new Set(group)]);
  t.is(new Set(names).size, names.length);
});

/**
 * The shard owners as the first release ranks them. During a rolling upgrade both versions rank hosts, so a shard that
 * they rank differently would move twice.
 */
const released: Readonly<Record<string, readonly string[]>> = {
  'host-1': [
    'replicaset-controller',
    'deployment-controller',
    'namespace-controller',
    'generic-garbage-collector',
    'pod-garbage-collector',
    'node-controller',
    'disruption-controller',
    'ipallocator-repair-controller',
    'pvc-protection-controller',
    'pv-protection-controller',
    'ephemeral-volume-controller',
  ],
  'host-2': ['service-account-controller', 'customresourcedefinition-finalizer'],
  'host-3': [
    'root-ca-cert-publisher',
    'customresourcedefinition-names-controller',
    'service-cidr-controller',
    'persistent-volume-binder',
  ],
};

test('an upgrade moves no controller shard, nor the auctioneer and first bidder in podsHome', (t) => {
  const homes = collectHomes(schedulerActors, controllerShards(dependencies));
  const ownerOf = (type: string, slot: number) => firstRanked(Object.keys(released), type, slot, homes);
  for (const [host, names] of Object.entries(released))
    for (const name of names) t.is(ownerOf(controllerType(name), 0), host, name);
  t.is(ownerOf('auctioneer', slotOf('auctioneer', 'main')), 'host-1');
  t.is(ownerOf('bidder', slotOf('bidder', 'pool-1')), 'host-1');
  // With these other hosts, the home ranks differently from the shards that have no home.
  t.is(firstRanked(['x', 'y', 'z', 'w'], 'auctioneer', slotOf('auctioneer', 'main'), homes), 'y');
  t.is(firstRanked(['x', 'y', 'z', 'w'], 'bidder', slotOf('bidder', 'pool-2'), homes), 'w');
});
