/** A worker and a real join server on loopback, whose records are restored from a backup. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { registerAgain } from '../../../fleet/install/register-again.js';
import { decideReturn, readReturning } from '../../../fleet/join/former-machines.js';
import { findJoinServer, requestStanding } from '../../../fleet/join/join-client.js';
import type { StandingRequest } from '../../../fleet/join/join-messages.js';
import { JoinServer } from '../../../fleet/join/join-server.js';
import { createJoinToken, tokenContextOf } from '../../../fleet/join/join-tokens.js';
import { machineProblems } from '../../../fleet/maintenance/machine-health.js';
import { ensureFleetCertificates } from '../../../fleet/state/fleet-ca.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { FleetRecords, type Versioned } from '../../../fleet/state/fleet-records.js';
import { standingRequestOf } from '../../../fleet/state/own-standing.js';
import { followStanding } from '../../../fleet/supervisor/follow-standing.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger as logger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { parseJoinToken } from '../../../schemas/fleet/join-token.js';
import type { Fleet } from '../../../schemas/fleet/machines.js';
import { busKeyOf } from '../../harness/fixtures/bus-key.js';
import { waitFor } from '../../harness/deadlines.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { stubClient } from '../../harness/stage/stub-client.js';

class MemoryRecords extends FleetRecords {
  stored = new Map<string, { kind: string; value: unknown }>();

  override async list<T>(kind: string): Promise<Versioned<T[]>> {
    return {
      value: [...this.stored.values()].flatMap((one) => (one.kind === kind ? [one.value as T] : [])),
      version: '',
    };
  }
  override async tokens(): Promise<Map<string, never>> {
    return new Map<string, never>();
  }
  override async read<T>(name: string): Promise<Versioned<T> | undefined> {
    return this.stored.get(name) && { value: this.stored.get(name)!.value as T, version: '' };
  }
  override async add(name: string, kind: string, value: unknown): Promise<boolean> {
    return !this.stored.has(name) && this.replace(name, kind, value);
  }
  override async replace(name: string, kind: string, value: unknown): Promise<boolean> {
    return Boolean(this.stored.set(name, { kind, value }));
  }
  override async remove(name: string): Promise<boolean> {
    return this.stored.delete(name);
  }
}

/** The worker w1 has joined the site `shop`. */
async function start(t: ExecutionContext) {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-returning-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const directoryOf = (name: string) => new FleetDirectory(path.join(data, name, 'fleet.json'));
  const [hub, worker, clock, random] = [directoryOf('m1'), directoryOf('w1'), new SystemClock(), new SystemRandom()];
  const ports = { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: await freePort(), keeper: 6 };
  const controlMachines = [{ name: 'm1', address: '127.0.0.1' }];
  const fleet: Fleet = { format: 1, cluster: 'prod', clusterId: 'a1', machine: 'm1', data, controlMachines, ports };
  hub.write(fleet);
  ensureFleetCertificates(hub, fleet, { clock, random });
  worker.write({ ...fleet, machine: 'w1', site: 'shop' });
  worker.writeSecret('ca', hub.secret('ca'));
  const records = new MemoryRecords(stubClient(() => {}));
  const server = new JoinServer({
    directory: hub,
    fleet: () => fleet,
    host: '127.0.0.1',
    clock,
    logger,
    records: (work) => work(records),
    joined: async () => {},
    settings: { status: () => t.fail(), accept: () => t.fail() },
  });
  await server.start();
  t.teardown(() => server.stop());
  const join = async (site?: string): Promise<void> => {
    const wanted = { isControl: false, uses: 1, hours: 1, site };
    const token = parseJoinToken(await createJoinToken(wanted, tokenContextOf(hub, records), clock.now()));
    await registerAgain(token, await findJoinServer(token, clock.now()), worker);
  };
  await join('shop');
  return {
    records,
    join,
    own: standingRequestOf(worker),
    ask: (asked: StandingRequest) =>
      requestStanding({ address: `127.0.0.1:${ports.join}`, proxy: undefined }, worker, asked),
    members: async () => (await records.machines()).value.map(({ name, site }) => `${name} ${site}`),
    /** Lets the supervisor ask once, and returns what `troupe status` prints. */
    async status(this: void): Promise<string> {
      const [own, stop] = [new ManualClock(), new AbortController()];
      void followStanding(worker, { clock: own, random, logger }, stop.signal).then(() => stop.abort());
      await waitFor(() => stop.signal.aborted || own.nextMs() !== undefined);
      stop.abort();
      return machineProblems(worker.read()).join();
    },
  };
}

test('a machine that a restore has lost reports that, and returns to its site only once it is approved', async (t) => {
  const { records, join, status, members } = await start(t);
  records.stored.clear();
  t.regex(await status(), /does not know w1.*enrolment approve w1/);
  const { machine } = (await readReturning(records))[0]!;
  await decideReturn(records, machine, false);
  t.regex(await status(), /has denied/);
  await t.throwsAsync(join('shop'), { message: /has denied/ });
  t.deepEqual(await members(), []);
  await records.addMachine({ ...machine, keys: { agent: { bus: busKeyOf('predecessor') } } });
  await t.throwsAsync(decideReturn(records, machine, true), { message: /exists with another key/ });
  await records.deleteMachine('w1', Date.now());
  await decideReturn(records, machine, true);
  t.deepEqual([await members(), await readReturning(records)], [['w1 shop'], []]);
  t.notRegex(await status(), /w1/);
});

test('a lost machine returns with a token, but only with one for its site', async (t) => {
  const { records, join, members } = await start(t);
  records.stored.clear();
  for (const site of [undefined, 'bank']) await t.throwsAsync(join(site), { message: /token --site shop/ });
  await join('shop');
  t.deepEqual([await members(), await readReturning(records)], [['w1 shop'], []]);
});

test('a request changes nothing without the key and a matching receipt', async (t) => {
  const { records, ask, own } = await start(t);
  records.stored.clear();
  t.is(await ask({ machine: own.machine }), 'Unknown');
  for (const other of [{ site: 'bank' }, { name: 'w2' }, { simulated: 9 }])
    t.is(await ask({ ...own, machine: { ...own.machine, ...other } }), 'Unknown');
  const machine = { name: 'w2', since: '2026-01-01T00:00:00Z', keys: { agent: { bus: busKeyOf('w2') } } };
  await records.addMachine(machine);
  await t.throwsAsync(ask({ machine, isRevoked: true }), { message: /does not prove/ });
  t.deepEqual([...records.stored.keys()], ['machine.w2']);
});

test('a removed machine stays revoked, with a new token and after the restore of any backup', async (t) => {
  const { records, join, status, members, ask, own } = await start(t);
  const backups = [new Map(records.stored), new Map()];
  await records.deleteMachine('w1', Date.now());
  await t.throwsAsync(join('shop'), { message: /was removed/ });
  for (const backup of backups) {
    records.stored = backup;
    t.regex(await status(), /was removed/);
    t.deepEqual([await ask(own), await members(), await readReturning(records)], ['Revoked', [], []]);
  }
});
