import test from 'ava';
import { dnsLimits } from '../../../../node-agent/dns/dns-limits.js';
import { Forwarder } from '../../../../node-agent/dns/forwarder.js';
import { recordTypes, responseCodes } from '../../../../node-agent/dns/message-format.js';
import { writeAnswer } from '../../../../node-agent/dns/message-writer.js';
import { type DnsQuery, readQuery } from '../../../../node-agent/dns/query.js';
import { codeOnly } from '../../../../node-agent/dns/reply.js';
import { questionOf } from '../../../../node-agent/dns/upstream-query.js';
import { serverOf, stubFor, upstreamChoice } from '../../../../node-agent/dns/upstream-servers.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

type Behaviour = (query: DnsQuery) => Promise<Buffer> | Buffer;

const answers =
  (address: string, ttlSeconds = 60): Behaviour =>
  (query) =>
    writeAnswer(query, { code: 0, answers: [{ name: query.name, type: 'A', address }] }, ttlSeconds);
const silent: Behaviour = () => Promise.reject(new Error('no answer in time'));
const fails: Behaviour = (query) => codeOnly({ ...query, code: responseCodes.serverFailure });

/** Creates a forwarder with fake upstream servers, keyed by address, and records their queries. */
function aForwarder(behaviours: Record<string, Behaviour>, stubs: Record<string, string[]> = {}) {
  const clock = new ManualClock();
  const asked: string[] = [];
  const stubbed = Object.values(stubs).flat();
  const plain = Object.keys(behaviours).filter((address) => !stubbed.includes(address));
  const stubMap = new Map(Object.entries(stubs).map(([domain, servers]) => [domain, servers.map(serverOf)]));
  const forwarder = new Forwarder({
    clock,
    random: new SystemRandom(),
    logger: silentLogger,
    servers: { serversFor: async (name) => stubFor(stubMap, name) ?? plain.map(serverOf) },
    exchange: async ({ address }, message) => {
      const query = readQuery(message);
      if (!query || !('question' in query)) throw new Error('the forwarder sent no query');
      if (!query.name.endsWith('.invalid')) asked.push(`${address} ${query.name}`);
      return behaviours[address]!(query);
    },
  });
  const ask = async (name: string, namespace?: string) => {
    const question = questionOf(name, recordTypes.A);
    const query = { question, checkingDisabled: false, wantsSignatures: false };
    const answer = await forwarder.forward(name, query, namespace);
    if (typeof answer === 'string') return answer;
    const code = answer.message[3]! & 0xf;
    return code === 0 ? answer.message.subarray(-4).join('.') : `code ${code}`;
  };
  return { ask, asked, clock, forwarder };
}

test('an answer with a long TTL is cached for at most 30 s', async (t) => {
  const { ask, asked, clock } = aForwarder({ '10.0.0.1': answers('1.2.3.4', 3_600) });
  t.is(await ask('www.example.com'), '1.2.3.4');
  clock.jump(29_000);
  t.is(await ask('www.example.com'), '1.2.3.4');
  t.is(asked.length, 1);
  clock.jump(1_000);
  await ask('www.example.com');
  t.is(asked.length, 2);
});

test('concurrent identical queries share one upstream query', async (t) => {
  const { ask, asked } = aForwarder({ '10.0.0.1': answers('1.2.3.4', 0) });
  t.deepEqual(await Promise.all([ask('a.b'), ask('a.b'), ask('c.d')]), ['1.2.3.4', '1.2.3.4', '1.2.3.4']);
  t.deepEqual(asked, ['10.0.0.1 a.b', '10.0.0.1 c.d']);
});

test('a server that times out is tried last for a while, and SERVFAIL falls through to the next server', async (t) => {
  const { ask, asked, clock } = aForwarder({ '10.0.0.1': silent, '10.0.0.2': fails, '10.0.0.3': answers('1.2.3.4') });
  t.is(await ask('a.b'), '1.2.3.4');
  t.is(await ask('c.d'), '1.2.3.4');
  t.deepEqual(asked, ['10.0.0.1 a.b', '10.0.0.2 a.b', '10.0.0.3 a.b', '10.0.0.2 c.d', '10.0.0.3 c.d']);
  clock.jump(10_000);
  await ask('e.f');
  t.is(asked[5], '10.0.0.1 e.f');
});

test('when all servers fail, the failure is returned and not cached', async (t) => {
  const { ask, asked } = aForwarder({ '10.0.0.1': fails });
  t.deepEqual([await ask('a.b'), await ask('a.b')], ['code 2', 'code 2']);
  t.is(asked.length, 2);
  t.is(await aForwarder({ '10.0.0.1': silent }).ask('a.b'), 'silence');
  t.is(await aForwarder({}).ask('a.b'), 'nobody');
});

test('a stub domain uses its own servers, and the longest matching domain wins', async (t) => {
  const { ask } = aForwarder(
    { '10.0.0.1': answers('1.1.1.1'), '10.0.0.2': answers('2.2.2.2'), '10.0.0.3': answers('3.3.3.3') },
    { corp: ['10.0.0.2'], 'lab.corp': ['10.0.0.3'] },
  );
  t.deepEqual(await Promise.all(['a.corp', 'corp', 'x.lab.corp', 'acorp'].map((name) => ask(name))), [
    '2.2.2.2',
    '2.2.2.2',
    '3.3.3.3',
    '1.1.1.1',
  ]);
});

test('a forwarding loop is detected with a probe name, and the server is skipped for a minute', async (t) => {
  const circle: Behaviour = async ({ question, name }) => {
    const late = new Promise<never>((_, reject) => {
      made.clock.after(2_000, () => reject(new Error('no answer in time')));
    });
    const again = made.forwarder.forward(name, { question, checkingDisabled: false, wantsSignatures: false });
    const answer = await Promise.race([late, again]);
    if (typeof answer === 'string') return late;
    return answer.message;
  };
  const made = aForwarder({ '10.0.0.1': circle });
  const askPatiently = async (name: string) => {
    const answer = made.ask(name);
    await made.clock.advance(5_000);
    return answer;
  };
  t.is(await askPatiently('a.b'), 'silence');
  t.is(await askPatiently('c.d'), 'silence');
  t.deepEqual(made.asked, ['10.0.0.1 a.b']);
  made.clock.jump(60_000);
  await askPatiently('e.f');
  t.is(made.asked.length, 2);
});

test('a server is parsed as an IP address with an optional port', (t) => {
  t.deepEqual(serverOf('10.0.0.1'), { address: '10.0.0.1', port: 53 });
  t.deepEqual(serverOf('10.0.0.1:5353'), { address: '10.0.0.1', port: 5_353 });
  t.deepEqual(serverOf('fd00::2'), { address: 'fd00::2', port: 53 });
  t.deepEqual(serverOf('[fd00::2]:5353'), { address: 'fd00::2', port: 5_353 });
  for (const bad of ['', 'dns.example.com', '10.0.0.1:0', '10.0.0.1:99999', '[fd00::2', '10.0.0.300'])
    t.throws(() => serverOf(bad), { message: /is not a valid DNS server: use an IP address/ }, bad);
});

test('the upstream list holds default servers and stub domain servers', (t) => {
  const { servers, stubs } = upstreamChoice('10.0.0.2, Corp.example.=10.1.0.53,corp.example=[fd00::2]:54');
  t.deepEqual(servers, [{ address: '10.0.0.2', port: 53 }]);
  t.deepEqual(stubFor(stubs, 'a.corp.example'), [
    { address: '10.1.0.53', port: 53 },
    { address: 'fd00::2', port: 54 },
  ]);
  t.throws(() => upstreamChoice('10.0.0.2,'), { message: /"" is not a valid DNS server/ });
});

test('a namespace that asks for names whose server hangs uses up only its own share', async (t) => {
  const hangs: Behaviour = () => new Promise(() => {});
  const { ask } = aForwarder({ '10.0.0.1': answers('1.2.3.4'), '10.0.0.2': hangs }, { 'slow.example': ['10.0.0.2'] });
  for (let i = 0; i < 3 * dnsLimits.questionsMax; i++) void ask(`n${i}.slow.example`, 'slow');
  t.is(await ask('www.example.com', 'slow'), 'silence');
  t.is(await ask('www.example.com', 'shop'), '1.2.3.4');
});
