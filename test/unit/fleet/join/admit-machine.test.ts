/** Admission with tokens for a site and with enrolment tokens, on records in memory. */
import test from 'ava';
import { admitMachine } from '../../../../fleet/join/admit-machine.js';
import { APPLICANTS_MAX, hasUseFor, withDecision } from '../../../../fleet/join/approval-queue.js';
import type { Applicant, TokenRecord } from '../../../../schemas/fleet/token-record.js';
import { createJoinToken, readTokens, type TokenOptions } from '../../../../fleet/join/join-tokens.js';
import { hashOf } from '../../../../schemas/fleet/token-rules.js';
import { FleetRecords } from '../../../../fleet/state/fleet-records.js';
import { KeyedMutex } from '../../../../runtime/process/keyed-mutex.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { type JoinToken, parseJoinToken } from '../../../../schemas/fleet/join-token.js';
import { type MachineRecord, machineSecretName, tokenSecretName } from '../../../../schemas/fleet/machine-record.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import { busKeyOf } from '../../../harness/fixtures/bus-key.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { stubClient } from '../../../harness/stage/stub-client.js';

const DAY_MS = 86_400_000;

function createCluster(controlMachines: Fleet['controlMachines'] = [{ name: 'm1', address: '10.0.0.1' }]) {
  const stored = new Map<string, unknown>();
  const withPrefix = (prefix: string) => [...stored].filter(([name]) => name.startsWith(prefix));
  const put = async (name: string, _: string, value: unknown) => Boolean(stored.set(name, value));
  const records = {
    add: put,
    list: async () => ({ value: withPrefix('former-machine.').map(([, value]) => value) }),
    replace: put,
    read: async (name: string) => stored.get(name) && { value: stored.get(name) },
    remove: async (name: string) => stored.delete(name),
    tokens: async () => new Map(withPrefix(tokenSecretName('')).map(([name, value]) => [name, { value }])),
    machines: async () => ({ value: withPrefix(machineSecretName('')).map(([, value]) => value) }),
    addMachine: (machine: MachineRecord) => put(machineSecretName(machine.name), '', machine),
    deleteMachine: (name: string, nowMs: number): Promise<boolean> =>
      FleetRecords.prototype.deleteMachine.call(records, name, nowMs),
    client: stubClient(() => {}),
  } as unknown as FleetRecords;
  const clock = new ManualClock();
  const fleet = { controlMachines, ports: { join: 16443 } } as Fleet;
  const directory = { readSettings: () => ({ revision: 1, flags: {}, files: {} }) };
  const deps = { directory, fleet: () => fleet, clock, logger: silentLogger, admissions: new KeyedMutex() };
  const context = { fleet, caHash: hashOf('ca'), records, random: new SystemRandom() };
  const recordOf = ({ id }: JoinToken) => stored.get(tokenSecretName(id)) as TokenRecord;
  return {
    records,
    clock,
    recordOf,
    token: async (options: Partial<TokenOptions>) =>
      parseJoinToken(await createJoinToken({ isControl: false, uses: 1, hours: 1, ...options }, context, clock.now())),
    join: async ({ id, secret }: JoinToken, name: string, seed = name, claims = {}, isProven = false, more = {}) => {
      const machine = { name, keys: { agent: { bus: busKeyOf(seed) } }, ...claims };
      const request = { id, secret, machine, knownFlags: [], hardware: 'serial \u001b[2J', ...more };
      return (await admitMachine(records, request, { ...deps, hasProof: () => isProven })).machine;
    },
    decide: (token: JoinToken, name: string, state: Applicant['state']) =>
      stored.set(tokenSecretName(token.id), withDecision(recordOf(token), name, state)),
  };
}

test("a machine's site comes from its token, and neither a second join nor a replacement changes it", async (t) => {
  const { token, join } = createCluster();
  t.is((await join(await token({ site: 'shop' }), 'w1', 'w1', { site: 'bank' })).site, 'shop');
  t.is((await join(await token({}), 'w2', 'w2', { site: 'bank' })).site, undefined);
  for (const options of [{}, { site: 'bank' }]) {
    await t.throwsAsync(join(await token(options), 'w1'), { message: /the token is not for its site/ });
    await t.throwsAsync(join(await token(options), 'renamed', 'w1'), { message: /joined with the same key/ });
  }
  t.is((await join(await token({ replaces: 'w1' }), 'w3')).site, 'shop');
});

test('a release without sites cannot verify a token for a site', async (t) => {
  const { token, recordOf } = createCluster();
  const created = await token({ site: 'shop' });
  t.not(recordOf(created).hash, hashOf(created.secret));
});

test('a token for a site names the public endpoints, each once, unless they are declined', async (t) => {
  const publicEndpoint = { port: 8443, address: 'hub.example.com:443' };
  const endpoints = [publicEndpoint, publicEndpoint, { port: 443 }];
  const { token } = createCluster(
    endpoints.map((endpoint, i) => ({ name: `m${i}`, address: `10.0.0.${i}`, publicEndpoint: endpoint })),
  );
  const { isPublic, places } = await token({ site: 'shop' });
  t.deepEqual([isPublic, places], [true, ['hub.example.com:443', '10.0.0.2:443']]);
  for (const options of [{}, { site: 'shop', public: false }]) t.is((await token(options)).places[0], '10.0.0.0:16443');
  await t.throwsAsync(token({ isControl: true, public: true }), { message: /omit --public/ });
});

test('an enrolment token lasts for years, refuses duplicates, and its record does not grow with its uses', async (t) => {
  const { token, join, recordOf, clock, records } = createCluster();
  const image = await token({ site: 'shop', enrolment: {}, uses: 150, hours: 3 * 365 * 24 });
  await token({});
  await join(image, 'w0');
  clock.jump(700 * DAY_MS);
  await t.throwsAsync(join(image, 'w0', 'clone'), { message: /already exists with another key/ });
  for (let i = 1; i < 150; i++) await join(image, `w${i}`);
  t.true(JSON.stringify(recordOf(image)).length < 2_000);
  await t.notThrowsAsync(join(image, 'w149'), 'a retry after a lost response');
  await t.throwsAsync(join(image, 'w150'), { message: 'the token has no uses left' });
  const fresh = await token({});
  t.deepEqual(
    (await readTokens(records)).map(({ id }) => id),
    [image.id, fresh.id],
    'the expired token is removed',
  );
});

test('an approval admits only the key that applied, and only once', async (t) => {
  const { token, join, decide, recordOf, records } = createCluster();
  const image = await token({ site: 'shop', enrolment: { applicants: [] }, uses: 5 });
  await t.throwsAsync(join(image, 'w1'), { message: /waiting for approval/ });
  t.like(recordOf(image), { usesLeft: 5, enrolment: { applicants: [{ hardware: 'serial ?[2J' }] } });
  decide(image, 'w1', 'Approved');
  await t.throwsAsync(join(image, 'w1', 'other'), { message: /another machine has applied as w1/ });
  await join(image, 'w1');
  await records.deleteMachine('w1', 0);
  await t.throwsAsync(join(image, 'w1'), { message: /waiting for approval/ });
  decide(image, 'w1', 'Denied');
  await t.throwsAsync(join(image, 'w1'), { message: /has denied/ });
  await t.throwsAsync(join(image, 'w1', 'reinstalled'), { message: /waiting for approval/ });
});

test('a full approval queue refuses machines until an entry is a day old', async (t) => {
  const { token, join, recordOf, clock } = createCluster();
  const image = await token({ site: 'shop', enrolment: { applicants: [] }, hours: 48 });
  for (let i = 0; i < APPLICANTS_MAX; i++) await t.throwsAsync(join(image, `w${i}`), { message: /is waiting/ });
  await t.throwsAsync(join(image, 'late'), { message: /machines are already waiting/ });
  clock.jump(DAY_MS + 1);
  await t.throwsAsync(join(image, 'late'), { message: /is waiting/ });
  t.is(recordOf(image).enrolment?.applicants?.length, APPLICANTS_MAX);
});

const nonVoting = { address: '10.0.0.4', hosts: 8 };
const store = hashOf('password');
const keys = {
  agent: { bus: busKeyOf('n1') },
  host: { bus: busKeyOf('h'), store },
  gateway: { bus: busKeyOf('g'), store },
};

test('a non-voting node gets the keys of hosts and no address, so no release counts it as a voter', async (t) => {
  const { token, join } = createCluster();
  const claims = { keys, address: '10.0.0.4', nonVoting: { ...nonVoting, isLeaving: true } };
  const record = await join(await token({ isNonVoting: true }), 'n1', 'n1', claims);
  t.deepEqual([record.address, record.nonVoting, record.keys], [undefined, nonVoting, keys]);
});

test("a worker's token does not admit a non-voting node", async (t) => {
  const { token, join } = createCluster();
  const record = await join(await token({}), 'n1', 'n1', { keys, nonVoting });
  t.deepEqual([record.nonVoting, Object.keys(record.keys)], [undefined, ['agent']]);
});

test('a token for a non-voting node has a hash of its own, and admits no worker', async (t) => {
  const { token, join, recordOf } = createCluster();
  const created = await token({ isNonVoting: true });
  t.like(created, { isNonVoting: true, isControl: false });
  t.not(recordOf(created).hash, hashOf(created.secret));
  await t.throwsAsync(join(created, 'w1'), { message: /^invalid join request/ });
  t.is(recordOf(created).usesLeft, 1);
});

test('a non-voting node with an invalid address or number of hosts is rejected', async (t) => {
  const { token, join } = createCluster();
  for (const invalid of [{ hosts: 0 }, { hosts: 65 }, { hosts: '2' }, { address: 'm4\n' }, { address: undefined }]) {
    const joined = join(await token({ isNonVoting: true }), 'n1', 'n1', {
      keys,
      nonVoting: { ...nonVoting, ...invalid },
    });
    await t.throwsAsync(joined, { message: /invalid join request/ });
  }
});

test("a key that NATS would refuse, or that is another process's, is rejected", async (t) => {
  const { token, join } = createCluster();
  await join(await token({ isNonVoting: true }), 'n1', 'n1', { keys, nonVoting });
  const joinWith = async (agent?: object) => join(await token({}), 'w1', 'w1', { keys: { agent } });
  await t.throwsAsync(joinWith({ bus: `U${'B'.repeat(55)}` }), { message: /invalid join request/ });
  await t.throwsAsync(joinWith(), { message: /invalid join request/ });
  await t.throwsAsync(joinWith({ bus: keys.host.bus }), { message: /n1 has already joined with the same key/ });
});

test("only the holder of a machine's private key changes its settings by joining again", async (t) => {
  const { token, join, records } = createCluster();
  const shared = await token({ uses: 5 });
  const settings = { '--node-labels': ['troupe.dev/edge=true'] };
  await join(shared, 'w1');
  await t.notThrowsAsync(join(shared, 'w1'), 'the retry of an earlier release');
  await t.throwsAsync(join(shared, 'w1', 'w1', { settings }), { message: /already joined with other settings/ });
  t.is((await records.machines()).value[0]!.settings, undefined);
  await join(shared, 'w1', 'w1', { settings }, true);
  t.deepEqual((await records.machines()).value[0]!.settings, settings);
});

test('a removed machine cannot come back with its spent token', async (t) => {
  for (const options of [{}, { site: 'shop', enrolment: {} }])
    for (const claims of [{}, { keys }]) {
      const { token, join, records } = createCluster();
      const single = await token(options);
      await join(single, 'n1', 'n1', claims);
      await records.deleteMachine('n1', 0);
      await t.throwsAsync(join(single, 'n1', 'n1', claims), { message: /already used|no uses left/ });
    }
});

test('a removed machine cannot return with its revoked key and a new token', async (t) => {
  const { token, join, records } = createCluster();
  await join(await token({}), 'w1');
  await records.deleteMachine('w1', 0);
  await t.throwsAsync(join(await token({}), 'w1', 'w1', {}, true, { returning: {} }), { message: /has revoked/ });
});

test('of the control-plane nodes that join at once, only three are admitted', async (t) => {
  const { token, join } = createCluster();
  const tokens = await Promise.all([1, 2, 3, 4].map(() => token({ isControl: true })));
  const joins = tokens.map((one, i) => join(one, `m${i}`, `m${i}`, { address: `10.0.0.${i + 1}` }));
  t.deepEqual(
    (await Promise.allSettled(joins)).map(({ status }) => status),
    ['fulfilled', 'fulfilled', 'fulfilled', 'rejected'],
  );
});

test('a control-plane node is not admitted before it has tested the network to a node that joined meanwhile', async (t) => {
  const { token, join, recordOf } = createCluster();
  const control = await token({ isControl: true, uses: 2 });
  await join(control, 'm2', 'm2', { address: '10.0.0.2' });
  const third = (knownPeers: readonly string[]): Promise<MachineRecord> =>
    join(control, 'm3', 'm3', { address: '10.0.0.3' }, true, { knownPeers });
  await t.throwsAsync(third(['m1']), { message: /m2 has joined since/ });
  t.is(recordOf(control).usesLeft, 1);
  await t.notThrowsAsync(third(['m1', 'm2']));
});

test('a control-plane node cannot repeat an interrupted join at another address', async (t) => {
  const { token, join } = createCluster();
  const control = await token({ isControl: true });
  const at = (address: string): Promise<MachineRecord> => join(control, 'm2', 'm2', { address }, true);
  await at('10.0.0.2');
  await t.throwsAsync(at('10.0.0.12'), { message: /already joined at 10\.0\.0\.2: .*--node-ip 10\.0\.0\.2/ });
  await t.notThrowsAsync(at('10.0.0.2'));
});

test('a token has no use for more approved machines than can join with it', (t) => {
  const applicants = [
    { name: 'a', state: 'Approved' },
    { name: 'b', state: 'Pending' },
  ];
  const hasUse = (usesLeft: number, name: string) => hasUseFor({ usesLeft, enrolment: { applicants } } as never, name);
  t.deepEqual([hasUse(1, 'a'), hasUse(1, 'b'), hasUse(2, 'b')], [true, false, true]);
});
