/** Clusters on one machine that take over the same DNS address from each other. */
import test from 'ava';
import { Resolver } from 'node:dns/promises';
import { OwnServer } from '../../../node-agent/dns/own-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { until, waitFor } from '../../harness/deadlines.js';

const why = process.getuid?.() === 0 ? await findSkipReason({ runtime: 'docker' }) : 'only root adds addresses';
const check = why ? test.skip : test;
const address = '169.254.21.11';

check(
  `a stopping DNS server does not remove the address from its successor${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const client = new Resolver({ timeout: 200, tries: 1 });
    client.setServers([address]);
    let asked = 0;
    const start = () =>
      OwnServer.start(address, async () => {
        asked++;
        return undefined;
      }).catch((error: NodeJS.ErrnoException) => (error.code === 'EADDRINUSE' ? undefined : Promise.reject(error)));
    let held = await start();
    for (let turn = 1; turn <= 20; turn++) {
      const gone = held!.stop();
      held = await until(start, (server) => server !== undefined);
      await gone;
      const before = asked;
      await client.resolve4('web.example').catch(() => undefined);
      await waitFor(() => asked > before, `the query of turn ${turn}`);
      t.is(asked, before + 1, `turn ${turn}`);
    }
    await held!.stop();
    await t.throwsAsync(client.resolve4('web.example'));
  },
);
