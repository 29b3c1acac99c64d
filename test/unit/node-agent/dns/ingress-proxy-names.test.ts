import test from 'ava';
import type { AgedAnswer } from '../../../../node-agent/dns/answer-cache.js';
import type { NoAnswer } from '../../../../node-agent/dns/forwarder.js';
import { HEADER_BYTES, recordOffsets, recordTypes, responseCodes } from '../../../../node-agent/dns/message-format.js';
import { writeAnswer } from '../../../../node-agent/dns/message-writer.js';
import { readQuery } from '../../../../node-agent/dns/query.js';
import { Resolver } from '../../../../node-agent/dns/resolver.js';
import { aQuery } from '../../../harness/fixtures/a-query.js';
import { recordsOf } from '../../../harness/fixtures/records-of-a-shop.js';

const EDGE = '10.200.0.1';
const served = ['shop.example', 'web.localhost', 'www.bank.example', 'mixed.example', 'new.example', 'lost.example'];

/** The upstream response for each name: addresses, a response code or no answer. */
const outside: Readonly<Record<string, readonly string[] | number | NoAnswer>> = {
  'shop.example': ['127.0.0.1'],
  'www.bank.example': ['192.0.2.1'],
  'mixed.example': ['127.0.0.1', '192.0.2.1'],
  'new.example': responseCodes.nameError,
  'lost.example': 'silence',
  'other.example': ['127.0.0.1'],
};

async function ask(name: string, type: 'A' | 'AAAA' = 'A'): Promise<string> {
  const resolver = new Resolver({
    zone: { domain: 'cluster.local', addresses: ['10.96.0.10'] },
    records: recordsOf(),
    ingressAddressOf: (asked) => (served.includes(asked) ? EDGE : undefined),
    forwarder: {
      async forward(asked, { question }): Promise<AgedAnswer | NoAnswer> {
        const known = outside[asked] ?? 'nobody';
        if (typeof known === 'string') return known;
        const query = readQuery(Buffer.concat([aQuery('', 'A').subarray(0, HEADER_BYTES), question]));
        if (!query || !('question' in query)) throw new Error('the question is none');
        const isA = query.type === recordTypes.A && typeof known !== 'number';
        const answers = isA ? known.map((address) => ({ name: asked, type: 'A' as const, address })) : [];
        return {
          message: writeAnswer(query, { code: typeof known === 'number' ? known : 0, answers }, 60),
          agedSeconds: 0,
        };
      },
    },
  });
  const query = aQuery(name, type);
  const reply = (await resolver.reply(query, false))!;
  const addresses = recordOffsets(reply, query.length)!.map(({ dataAt, end }) => reply.subarray(dataAt, end).join('.'));
  return `${reply[3]! & 0xf} ${addresses.join(' ')}`.trim();
}

test('an Ingress host resolves to the ingress proxy if upstream returns NXDOMAIN or only 127.0.0.1', async (t) => {
  t.is(await ask('new.example'), `0 ${EDGE}`);
  t.is(await ask('shop.example'), `0 ${EDGE}`);
  t.is(await ask('web.localhost'), `0 ${EDGE}`);
  t.is(await ask('new.example', 'AAAA'), '0', 'NODATA, because a client stops querying after NXDOMAIN');
});

test('an Ingress does not override an external name, even when upstream is unreachable', async (t) => {
  t.is(await ask('www.bank.example'), '0 192.0.2.1');
  t.is(await ask('mixed.example'), '0 127.0.0.1 192.0.2.1');
  t.is(await ask('lost.example'), '2');
  t.is(await ask('other.example'), '0 127.0.0.1', 'this name has no Ingress');
});
