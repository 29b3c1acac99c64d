import test from 'ava';
import { countPodShares } from './full/count-pod-shares.js';

test("with 8 hosts, only the auctioneer's follows or caches more than a third of the pods of a rollout", async (t) => {
  const shares = await countPodShares();
  t.log(shares.map((share) => JSON.stringify(share)).join('\n'));
  t.like(
    shares.filter(({ hasAuctioneer }) => hasAuctioneer),
    [{ followed: 1, cached: 1 }],
  );
  const others = shares.filter(({ hasAuctioneer }) => !hasAuctioneer);
  t.is(others.length, 7);
  for (const { host, followed, cached } of others) {
    t.true(followed > 0 && followed <= 1 / 3, `changes that ${host} follows`);
    t.true(cached > 0 && cached <= 1 / 3, `pods that ${host} caches`);
  }
});
