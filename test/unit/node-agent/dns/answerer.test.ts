import test from 'ava';
import { answerOf } from '../../../../node-agent/dns/answerer.js';
import { recordTypes, responseCodes } from '../../../../node-agent/dns/message-format.js';
import type { DnsAnswer, DnsRecord } from '../../../../node-agent/dns/records.js';
import { recordsOf } from '../../../harness/fixtures/records-of-a-shop.js';

const zone = { domain: 'cluster.local', addresses: ['10.96.0.10'] };
const records = recordsOf();

function told(record: DnsRecord): string {
  switch (record.type) {
    case 'A':
    case 'AAAA':
      return record.address;
    case 'SRV':
      return `${record.weight} ${record.port} ${record.target}`;
    case 'TXT':
      return record.text;
    case 'SOA':
      return `${record.server} ${record.mailbox} ${record.serial}`;
    default:
      return `${record.type} ${record.target}`;
  }
}

function summary(answer: DnsAnswer | undefined): string[] | string {
  if (!answer) return 'upstream';
  if (answer.code === responseCodes.nameError) return 'NXDOMAIN';
  if (answer.answers.length === 0) return 'NODATA';
  return [
    ...answer.answers.map(told),
    ...(answer.externalTarget === undefined ? [] : [`then ${answer.externalTarget}`]),
  ];
}

const svc = 'shop.svc.cluster.local';
type Case = readonly [name: string, type: keyof typeof recordTypes, expected: string[] | string];
const cases: readonly Case[] = [
  [`web.${svc}`, 'A', ['10.96.0.20']],
  [`web.${svc}`, 'AAAA', ['fd00::20']],
  [`old.${svc}`, 'AAAA', 'NODATA'],
  [`old.${svc}`, 'TXT', 'NODATA'],
  [`none.${svc}`, 'A', 'NXDOMAIN'],
  [`web.other.svc.cluster.local`, 'A', 'NXDOMAIN'],
  [`db.${svc}`, 'A', ['10.200.1.6', '10.200.2.6', '10.200.2.7']],
  [`db.${svc}`, 'AAAA', 'NODATA'],
  [`empty.${svc}`, 'A', 'NXDOMAIN'],
  [`db-1.db.${svc}`, 'A', ['10.200.2.6']],
  [`db--shop-12-1.db.${svc}`, 'A', ['10.200.2.6']],
  [`db--shop-12-9.db.${svc}`, 'A', 'NXDOMAIN'],
  [`10-200-2-7.db.${svc}`, 'A', ['10.200.2.7']],
  [`10-200-2-6.db.${svc}`, 'A', 'NXDOMAIN'],
  [`10-200-1-5.web.${svc}`, 'A', ['10.200.1.5']],
  [`web.${svc}`, 'SRV', [`50 80 web.${svc}`, `50 9000 web.${svc}`]],
  [`_http._tcp.web.${svc}`, 'SRV', [`100 80 web.${svc}`]],
  [`_http._udp.web.${svc}`, 'SRV', 'NXDOMAIN'],
  [`_metrics._udp.web.${svc}`, 'SRV', [`100 9000 web.${svc}`]],
  [`_http._tcp.db.${svc}`, 'SRV', [`50 8080 db-0.db.${svc}`, `50 8080 db-1.db.${svc}`]],
  [`_none._tcp.db.${svc}`, 'SRV', 'NXDOMAIN'],
  [`a._http._tcp.web.${svc}`, 'SRV', 'NXDOMAIN'],
  [`mail.${svc}`, 'A', ['CNAME mail.example.com', 'then mail.example.com']],
  [`mail.${svc}`, 'CNAME', ['CNAME mail.example.com']],
  [`below.mail.${svc}`, 'A', 'NXDOMAIN'],
  [`inner.${svc}`, 'A', [`CNAME web.${svc}`, '10.96.0.20']],
  [`circle.${svc}`, 'A', Array.from({ length: 8 }, () => `CNAME circle.${svc}`)],
  ['1-2-3-4.shop.pod.cluster.local', 'A', ['1.2.3.4']],
  ['1-2-3-4.shop.pod.cluster.local', 'AAAA', 'NODATA'],
  ['fd00--5.shop.pod.cluster.local', 'AAAA', ['fd00::5']],
  ['1-2-3.shop.pod.cluster.local', 'A', 'NXDOMAIN'],
  ['1-2-3-4.other.pod.cluster.local', 'A', 'NXDOMAIN'],
  ['20.0.96.10.in-addr.arpa', 'PTR', [`PTR web.${svc}`]],
  ['20.0.96.10.in-addr.arpa', 'A', 'NODATA'],
  ['6.1.200.10.in-addr.arpa', 'PTR', [`PTR db-0.db.${svc}`]],
  ['5.1.200.10.in-addr.arpa', 'PTR', 'upstream'],
  ['4.3.2.1.in-addr.arpa', 'PTR', 'upstream'],
  [`0.2.${'0.'.repeat(26)}0.0.d.f.ip6.arpa`, 'PTR', [`PTR web.${svc}`]],
  ['svc.cluster.local', 'A', 'NODATA'],
  ['pod.cluster.local', 'A', 'NODATA'],
  ['shop.svc.cluster.local', 'A', 'NODATA'],
  ['bare.svc.cluster.local', 'A', 'NODATA'],
  ['other.svc.cluster.local', 'A', 'NXDOMAIN'],
  ['web.cluster.local', 'A', 'NXDOMAIN'],
  ['cluster.local', 'A', 'NODATA'],
  ['cluster.local', 'NS', ['NS ns.dns.cluster.local']],
  ['cluster.local', 'SOA', ['ns.dns.cluster.local hostmaster.cluster.local 7']],
  ['ns.dns.cluster.local', 'A', ['10.96.0.10']],
  ['dns-version.cluster.local', 'TXT', ['1.1.0']],
  ['www.example.com', 'A', 'upstream'],
  ['mycluster.local', 'A', 'upstream'],
  ['', 'NS', 'upstream'],
];

for (const [name, type, expected] of cases)
  test(`${type} ${name || '.'}: ${[expected].flat()[0]}`, (t) => {
    t.deepEqual(summary(answerOf(records, zone, name, recordTypes[type])), expected);
  });

test('negative answers carry the SOA record, and SRV answers carry addresses as additional records', (t) => {
  for (const name of [`none.${svc}`, 'svc.cluster.local'])
    t.deepEqual(answerOf(records, zone, name, recordTypes.A)!.authority!.map(told), [
      'ns.dns.cluster.local hostmaster.cluster.local 7',
    ]);
  const { additionals } = answerOf(records, zone, `_http._tcp.db.${svc}`, recordTypes.SRV)!;
  t.deepEqual(
    additionals!.map((record) => [record.name, told(record)]),
    [
      [`db-0.db.${svc}`, '10.200.1.6'],
      [`db-1.db.${svc}`, '10.200.2.6'],
    ],
  );
});
