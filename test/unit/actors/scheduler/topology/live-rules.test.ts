import test from 'ava';
import { nodeFacts } from '../../../../../actors/scheduler/facts/node-facts.js';
import { podIdentityOf } from '../../../../../actors/scheduler/facts/pod-identity.js';
import { podRequestOf } from '../../../../../actors/scheduler/facts/pod-request.js';
import { defaultProfile } from '../../../../../actors/scheduler/profiles/default-profile.js';
import { liveRules } from '../../../../../actors/scheduler/topology/live-rules.js';
import { localRules } from '../../../../../actors/scheduler/topology/local-rules.js';
import { domainsOf, pointsOf, checkTopology } from '../../../../../actors/scheduler/topology/topology-rules.js';
import { PodLocations } from '../../../../../actors/scheduler/topology/pod-locations.js';
import { aNode, aPod } from '../../../../harness/stage/hall.js';

const ZONE = 'topology.kubernetes.io/zone';
const HOST = 'kubernetes.io/hostname';
const zones = ['a', 'b', 'c', 'd'];
const names = Array.from({ length: 40 }, (_, i) => `n${i}`);
const selector = { matchLabels: { app: 'x' } };
const term = (topologyKey: string) => ({ labelSelector: selector, topologyKey });
const weighted = (topologyKey: string) => ({ weight: 50, podAffinityTerm: term(topologyKey) });
const constraint = (topologyKey: string, more: any = {}) => ({
  maxSkew: 1,
  topologyKey,
  whenUnsatisfiable: 'DoNotSchedule',
  labelSelector: selector,
  ...more,
});

function aPodOf(spec: any, name = 'p') {
  const made: any = aPod(name, {}, spec);
  const object = { ...made, metadata: { ...made.metadata, labels: { app: 'x' } } };
  return { uid: name, identity: podIdentityOf(object), request: podRequestOf(object), isTerminating: false };
}

const specs: Record<string, any> = {
  'spread over zones and hosts': { topologySpreadConstraints: [constraint(ZONE), constraint(HOST, { maxSkew: 2 })] },
  'soft spread': { topologySpreadConstraints: [constraint(ZONE, { whenUnsatisfiable: 'ScheduleAnyway' })] },
  affinity: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term(ZONE)] } } },
  'anti-affinity': { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term(HOST)] } } },
  preferences: {
    affinity: {
      podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [weighted(ZONE)] },
      podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [weighted(HOST)] },
    },
  },
};

for (const [title, spec] of Object.entries(specs)) {
  test(`${title}: a bidder that serves all nodes agrees with the auctioneer after each award`, (t) => {
    const locations = new PodLocations();
    const labelsOf = new Map<string, any>();
    for (const [i, name] of names.entries()) {
      const facts = nodeFacts(aNode(name, { labels: i === 7 ? {} : { [ZONE]: zones[i % 4] } }) as never);
      labelsOf.set(name, facts.labels);
      locations.setNode(facts);
    }
    const live = liveRules(locations, aPodOf(spec), defaultProfile)!;
    const domains = (key: string) => new Set([...labelsOf.values()].flatMap((labels) => labels[key] ?? []));
    const local = localRules(live.forPool(domains));
    t.deepEqual(local.keys, live.keys);
    let seed = 5;
    for (let i = 0; i < 60; i++) {
      const open: string[] = [];
      for (const name of names) {
        const [mine, theirs] = [domainsOf(local, labelsOf.get(name)), domainsOf(live, labelsOf.get(name))];
        const why = checkTopology(live, theirs);
        t.is(checkTopology(local, mine), why);
        if (!why) open.push(name);
        const difference = pointsOf(local, mine) - pointsOf(live, theirs);
        t.true(Math.abs(difference) < 1e-6, `${name} after ${i}: ${difference}`);
      }
      if (open.length === 0) break;
      const node = open[(seed = (seed * 48271) % 2147483647) % open.length]!;
      locations.award({ ...aPodOf(spec, `p${i}`), node });
      local.add(domainsOf(local, labelsOf.get(node)));
    }
    t.pass();
  });
}

test('a pod without constraints that no term of another pod matches has no rules', (t) => {
  const locations = new PodLocations();
  t.is(liveRules(locations, aPodOf({}), defaultProfile), undefined);
  locations.termsOf(aPodOf(specs['anti-affinity']).request);
  t.is(liveRules(locations, aPodOf({}), defaultProfile), undefined, 'no pod has the term any more');
});

test('a bidder that serves only some nodes accounts for the domains that it does not serve', (t) => {
  const locations = new PodLocations();
  for (const zone of zones) locations.setNode(nodeFacts(aNode(`n-${zone}`, { labels: { [ZONE]: zone } }) as never));
  const live = liveRules(locations, aPodOf(specs['spread over zones and hosts']), defaultProfile)!;
  const [a] = [localRules(live.forPool((key) => new Set(key === ZONE ? ['a'] : ['n-a'])))];
  t.is(checkTopology(a!, ['a', 'n-a']), undefined);
  a!.add(['a', 'n-a']);
  t.truthy(checkTopology(a!, ['a', 'n-a']));
});
