import test from 'ava';
import { createResolver } from '../../../../node-agent/dns/node-resolver.js';
import { parseStandbyState } from '../../../../node-agent/dns/standby/standby-state.js';
import { DnsServer } from '../../../../node-agent/dns/dns-server.js';
import { responseCodes } from '../../../../node-agent/dns/message-format.js';
import { readQuery } from '../../../../node-agent/dns/query.js';
import { codeOnly } from '../../../../node-agent/dns/reply.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { aQuery } from '../../../harness/fixtures/a-query.js';

const [APPLICATION, CERT_MANAGER] = ['10.200.0.2', '10.200.0.3'];

test('only cert-manager learns that a public Ingress host has no DNS record yet', async (t) => {
  const upstream = await DnsServer.start('127.0.0.1', 0, async (message) => {
    const query = readQuery(message);
    return query && 'question' in query ? codeOnly({ ...query, code: responseCodes.nameError }) : undefined;
  });
  t.teardown(() => upstream.stop());
  const settings = {
    zone: { domain: 'cluster.local', addresses: ['10.96.0.10'] },
    serviceAddress: '10.96.0.10',
    servers: [{ address: '127.0.0.1', port: upstream.port }],
    stubs: [],
    clients: { [CERT_MANAGER]: { labels: { 'app.kubernetes.io/name': 'cert-manager' } } },
    ingress: { address: '10.200.0.1', hosts: [{ name: 'shop.example' }, { name: 'shop.internal' }] },
  };
  const resolver = createResolver(
    { clock: new ManualClock(), random: new SystemRandom(), logger: silentLogger },
    parseStandbyState(`settings\t${JSON.stringify(settings)}`),
  );
  const codeOf = async (name: string, client: string) =>
    (await resolver.reply(aQuery(name, 'A'), false, client))![3]! & 0xf;
  t.is(await codeOf('shop.example', CERT_MANAGER), responseCodes.nameError);
  t.is(await codeOf('shop.example', APPLICATION), responseCodes.noError);
  t.is(await codeOf('shop.internal', CERT_MANAGER), responseCodes.noError);
});
