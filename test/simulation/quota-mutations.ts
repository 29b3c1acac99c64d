/** The mutation of the quota rule. The cluster simulation must detect it. */
import type { Mutation } from './mutations.js';

export const quotaMutations: readonly Mutation[] = [
  {
    name: 'a quota is charged after the write',
    module: 'admission/plugins/resource-quota.js',
    find: 'reserve: (request) => new QuotaHold(request, deps),',
    replace: `reserve: (request) => {
            const hold = new QuotaHold(request, deps);
            const settle = async (written) => {
                if (written) await hold.acquire().catch(() => {});
                await hold.settle(written);
            };
            return { acquire: async () => undefined, settle };
        },`,
  },
];
