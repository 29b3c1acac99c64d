import test from 'ava';
import { answerOf } from '../../../../node-agent/dns/answerer.js';
import { HEADER_BYTES, recordOffsets, recordTypes, responseCodes } from '../../../../node-agent/dns/message-format.js';
import { writeAnswer } from '../../../../node-agent/dns/message-writer.js';
import { type DnsQuery, readQuery } from '../../../../node-agent/dns/query.js';
import { codeOnly, fitted, udpLimit } from '../../../../node-agent/dns/reply.js';
import { fc } from '../../../harness/fast-check.js';
import { aQuery } from '../../../harness/fixtures/a-query.js';
import { recordsOf } from '../../../harness/fixtures/records-of-a-shop.js';

const zone = { domain: 'cluster.local', addresses: ['10.96.0.10'] };
const svc = 'shop.svc.cluster.local';

function read(message: Buffer): DnsQuery {
  const query = readQuery(message);
  if (!query || !('question' in query)) throw new Error('it is no query');
  return query;
}

/** A headless Service with `count` endpoints. */
const crowd = (count: number) =>
  recordsOf([
    {
      namespace: 'shop',
      name: 'crowd',
      addresses: [],
      ports: [],
      endpoints: Array.from({ length: count }, (_, i) => ({ address: `10.200.${i >> 8}.${i & 255}`, ports: [] })),
    },
  ]);

function counts(message: Buffer): { answers: number; isTruncated: boolean; additionals: number } {
  return {
    answers: message.readUInt16BE(6),
    isTruncated: (message.readUInt16BE(2) & 0x0200) !== 0,
    additionals: message.readUInt16BE(10),
  };
}

test('the query name is lowercased, and the raw question keeps its case', (t) => {
  const query = read(aQuery('Web.SHOP.svc', 'AAAA', { id: 77, edns: 4_096 }));
  t.like(query, { id: 77, name: 'web.shop.svc', type: recordTypes.AAAA, class: 1 });
  t.is(query.question.toString('latin1', 1, 4), 'Web');
  t.deepEqual(query.edns, { payloadBytes: 4_096, wantsSignatures: false });
  t.is(read(aQuery('', 'NS')).name, '');
});

test('a dot inside a label is escaped, not treated as a separator', (t) => {
  const message = aQuery('aXb.shop', 'A');
  message[14] = 0x2e;
  t.is(read(message).name, String.raw`a\.b.shop`);
});

test('an answer that exceeds the size limit is truncated and flagged; 29 A records fit without EDNS', (t) => {
  const name = `crowd.${svc}`;
  const whole = (count: number, query: DnsQuery) =>
    writeAnswer(query, answerOf(crowd(count), zone, name, recordTypes.A)!, 5);
  const old = read(aQuery(name, 'A'));
  t.is(udpLimit(old), 512);
  const few = fitted(old, whole(29, old), 512)!;
  t.deepEqual(
    [few.length, counts(few)],
    [HEADER_BYTES + 34 + 29 * 16, { answers: 29, isTruncated: false, additionals: 0 }],
  );
  const some = fitted(old, whole(60, old), 512)!;
  t.deepEqual(counts(some), { answers: 29, isTruncated: true, additionals: 0 });
  const modern = read(aQuery(name, 'A', { edns: 9_000 }));
  t.is(udpLimit(modern), 1_232);
  const more = fitted(modern, whole(60, modern), udpLimit(modern))!;
  t.deepEqual(counts(more), { answers: 60, isTruncated: false, additionals: 1 });
  const byTcp = fitted(modern, whole(5_000, modern), 65_535)!;
  t.true(byTcp.length <= 65_535 && counts(byTcp).isTruncated && counts(byTcp).answers > 4_000);
  t.is(recordOffsets(byTcp, HEADER_BYTES + modern.question.length)!.length, counts(byTcp).answers + 1);
});

test('a cached answer has a reduced TTL, and takes the ID and letter case of the new query', (t) => {
  const first = read(aQuery(`web.${svc}`, 'A', { id: 1 }));
  const whole = writeAnswer(first, answerOf(recordsOf(), zone, first.name, first.type)!, 5);
  const second = read(aQuery(`WEB.${svc}`, 'A', { id: 2 }));
  const reply = fitted(second, whole, 512, 3)!;
  t.is(reply.readUInt16BE(0), 2);
  t.is(reply.toString('latin1', 13, 16), 'WEB');
  t.is(reply.readUInt32BE(recordOffsets(reply, HEADER_BYTES + second.question.length)![0]!.ttlAt), 2);
});

test('malformed queries get an error code; short messages and responses are ignored', (t) => {
  const good = aQuery('web', 'A', { id: 9, edns: 1_232 });
  const changed = (at: number, byte: number) => {
    const message = Buffer.from(good);
    message[at] = byte;
    return readQuery(message);
  };
  t.is(readQuery(good.subarray(0, 11)), undefined);
  t.is(changed(2, 0x81), undefined);
  t.like(changed(2, 0x28), { id: 9, code: responseCodes.notImplemented });
  t.like(changed(5, 2), { code: responseCodes.formatError });
  t.like(changed(12, 0xc0), { code: responseCodes.formatError });
  t.like(changed(11, 9), { code: responseCodes.formatError });
  t.like(readQuery(good.subarray(0, 16)), { code: responseCodes.formatError });
  const version = changed(good.length - 5, 1);
  t.like(version, { code: responseCodes.badVersion });
  const reply = codeOnly(version as { id: number; flags: number; code: number });
  t.deepEqual([reply.readUInt16BE(0), reply[3]! & 0xf, reply[HEADER_BYTES + 5]], [9, 0, 1]);
});

test('garbage never throws, as a query or as an answer from upstream', async (t) => {
  const seeds = [aQuery(`web.${svc}`, 'A', { edns: 1_232 }), aQuery('a.b', 'SRV')];
  const query = read(seeds[0]!);
  const answer = writeAnswer(query, answerOf(recordsOf(), zone, query.name, recordTypes.SRV)!, 5);
  const change = fc.tuple(fc.nat(120), fc.nat(255));
  const mutated = fc.tuple(fc.constantFrom(...seeds, answer), fc.array(change, { maxLength: 6 }), fc.nat(200));
  const check = (message: Buffer) => {
    const heard = readQuery(message);
    if (heard && 'question' in heard) {
      const found = answerOf(recordsOf(), zone, heard.name, heard.type);
      if (found) writeAnswer(heard, found, 5);
    }
    fitted(query, message, 512);
  };
  await fc.assert(
    fc.property(mutated, ([seed, changes, length]) => {
      const message = Buffer.from(seed.subarray(0, length));
      for (const [at, byte] of changes) if (at < message.length) message[at] = byte;
      check(message);
    }),
    { numRuns: 5_000 },
  );
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => check(Buffer.from(bytes))));
  t.pass();
});
