import test from 'ava';
import { countPodShares } from './full/count-pod-shares.js';

const withEight = countPodShares(8);

test.serial(
  "with 8 hosts, none has more than a third of a rollout's pods whole, and only the auctioneer's has summaries",
  async (t) => {
    const { shares } = await withEight;
    t.log(shares.map((share) => JSON.stringify(share)).join('\n'));
    t.is(shares.length, 8);
    t.is(shares.filter(({ hasAuctioneer }) => hasAuctioneer).length, 1);
    for (const { host, hasAuctioneer, followed, followedOrCommitted, cached, known } of shares) {
      t.true((hasAuctioneer || followed > 0) && followed <= 1 / 3, `changes that ${host} follows`);
      t.true((hasAuctioneer || cached > 0) && cached <= 1 / 3, `pods that ${host} caches`);
      t.is(followedOrCommitted, followed, `${host} commits only pods of its own namespaces`);
      t.is(known, hasAuctioneer ? 1 : cached);
    }
  },
);

test.serial("from 4 to 8 hosts, the bus's bytes per pod grow by at most 30 %", async (t) => {
  const eight = (await withEight).bytesPerPod;
  const four = (await countPodShares(4)).bytesPerPod;
  t.log({ four, eight });
  t.true(four > 4_000, 'pods are counted');
  t.true(eight <= 1.3 * four);
});
