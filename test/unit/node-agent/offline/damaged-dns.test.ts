import test from 'ava';
import { responseCodes } from '../../../../node-agent/dns/message-format.js';
import { Resolver } from '../../../../node-agent/dns/resolver.js';
import { aQuery } from '../../../harness/fixtures/a-query.js';
import { recordsOf } from '../../../harness/fixtures/records-of-a-shop.js';

test('while the saved records are damaged, an unknown Service name gets SERVFAIL instead of NXDOMAIN', async (t) => {
  const codeOf = async (areMissing: boolean) => {
    const resolver = new Resolver({
      zone: { domain: 'cluster.local', addresses: ['10.96.0.10'] },
      records: recordsOf(),
      areRecordsMissing: () => areMissing,
      forwarder: { forward: async () => 'nobody' },
    });
    return (await resolver.reply(aQuery('unknown.shop.svc.cluster.local', 'A'), false))![3]! & 0xf;
  };
  t.deepEqual([await codeOf(false), await codeOf(true)], [responseCodes.nameError, responseCodes.serverFailure]);
});
