import test from 'ava';
import { findOffers } from '../../../../../actors/scheduler/bidding/find-offers.js';
import { digestOf } from '../../../../../actors/scheduler/bidding/digest.js';
import { Ledger } from '../../../../../actors/scheduler/bidding/ledger.js';
import { choosePools } from '../../../../../actors/scheduler/auction/choose-pools.js';
import { mergeOffers } from '../../../../../actors/scheduler/auction/merge-offers.js';
import { Pools } from '../../../../../actors/scheduler/auction/pools.js';
import { nodeFacts } from '../../../../../actors/scheduler/facts/node-facts.js';
import { podRequestOf } from '../../../../../actors/scheduler/facts/pod-request.js';
import { compiledDefault } from '../../../../../actors/scheduler/profiles/compiled-profile.js';
import { defaultProfile } from '../../../../../actors/scheduler/profiles/default-profile.js';
import { aNode, aPod } from '../../../../harness/stage/hall.js';

/**
 * Simulates the decisions of the auctioneer and the bidders, without actors, for 10,000 identical pods on 1,000
 * identical nodes. Returns the pod count of each node.
 */
function spreadOver(nodesMax: number, seed: number, perCall = 1024): number[] {
  const random = { next: () => (seed = (seed * 48271) % 2147483647) / 2147483647 };
  const pools = new Pools(nodesMax);
  pools.fill(Array.from({ length: 1000 }, (_, i) => `n${i}`));
  const ledgers = new Map(pools.all.map((pool) => [pool, new Ledger()]));
  for (const [pool, ledger] of ledgers)
    for (const node of pool.nodes)
      ledger.setNode(nodeFacts(aNode(node, { allocatable: { cpu: '32', memory: '64Gi' } }) as never));
  const request = podRequestOf(aPod('p', { cpu: '100m', memory: '64Mi' }) as never);
  const perNode = new Map<string, number>();
  for (let left = 10_000, uid = 0; left > 0;) {
    const [first, others] = choosePools(
      pools.all,
      { request, count: Math.min(left, perCall) },
      undefined,
      { census: undefined } as never,
      defaultProfile,
      () => random.next(),
    );
    const nodes = first.reduce((sum, pool) => sum + pool.nodes.size, 0);
    const count = Math.min(left, perCall, others.length > 0 ? nodes : left);
    const bids = first.map((pool) => {
      pool.digest = digestOf(ledgers.get(pool)!);
      return findOffers(ledgers.get(pool)!, { request, count, profile: compiledDefault }, random as never).offers;
    });
    const wins = mergeOffers(bids, count, () => random.next());
    for (const { bidder, node } of wins) {
      ledgers.get(first[bidder]!)!.reserve(`u${uid++}`, node, request);
      perNode.set(node, (perNode.get(node) ?? 0) + 1);
      const { digest } = first[bidder]!;
      digest!.usedCpuMillis += request.scoredCpuMillis;
      digest!.usedMemoryBytes += request.scoredMemoryBytes;
    }
    left -= wins.length;
  }
  return [...perNode.values()];
}

test('10,000 identical pods spread evenly if all pools bid, and within three per node if sampled', (t) => {
  const [all, sampled, manySmall, fewAtOnce] = [
    spreadOver(256, 7),
    spreadOver(100, 7),
    spreadOver(40, 11),
    spreadOver(100, 3, 10),
  ];
  t.is(
    all.reduce((a, b) => a + b),
    10_000,
  );
  t.deepEqual([Math.min(...all), Math.max(...all)], [10, 10]);
  for (const counts of [sampled, manySmall, fewAtOnce]) {
    t.is(counts.length, 1000);
    t.true(
      Math.max(...counts) - 10 <= 3 && 10 - Math.min(...counts) <= 3,
      `${Math.min(...counts)}…${Math.max(...counts)}`,
    );
  }
  t.log(
    `sampled: ${Math.min(...sampled)}…${Math.max(...sampled)}, many small: ${Math.min(...manySmall)}…${Math.max(...manySmall)}`,
  );
});
