/** When the data path is tested, and when the test changes the Service driver. */
import test from 'ava';
import { type DataPathTarget, dataPathLines } from '../../../../../networking/services/data-path.js';
import type { Frontend } from '../../../../../networking/services/frontends.js';
import { DataPathMonitor } from '../../../../../node-agent/network/data-path/data-path-monitor.js';
import type { TestedNetwork } from '../../../../../node-agent/network/data-path/tested-network.js';
import { PodAddresses } from '../../../../../node-agent/network/pod-addresses.js';
import { chooseDriver, type ServiceDriver } from '../../../../../node-agent/network/services/service-driver.js';
import { parseIpRange } from '../../../../../schemas/go/ip-address.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

type Blocked = Partial<Record<ServiceDriver, readonly DataPathTarget[]>>;

const TARGETS = ['pod', 'service', 'dns', 'api'] as const;
const api = { ends: [{ address: '10.200.0.1', port: 6443 }] } as unknown as Frontend;

/** `fixed` is the driver that was requested or used before. The machine's default is IPVS. */
async function aNode(blocked: Blocked, fixed?: ServiceDriver) {
  const [clock, driver] = [new ManualClock(), await chooseDriver(fixed, async () => 'ipvs')];
  const seen = { probes: 0, switches: [] as ServiceDriver[], fallbacks: 0, lines: [] as string[] };
  const state = { blocked, problem: undefined as string | undefined, error: undefined as Error | undefined };
  const network: TestedNetwork = {
    driver,
    pods: '10.200.0.0/24',
    services: '10.96.0.0/12',
    problem: () => state.problem,
    links: { joinProbe: () => Promise.reject(new Error('unused')) },
    rules: {
      frontendAt: () => api,
      setTestFrontend: async () => {},
      switchTo: async (next) => void seen.switches.push((driver.current = next)),
    },
  };
  const monitor = new DataPathMonitor({
    clock,
    network: () => network,
    async probe() {
      seen.probes++;
      if (state.error) throw state.error;
      const failing = state.blocked[driver.current] ?? [];
      return TARGETS.map((target) => ({
        target,
        address: '',
        outcome: failing.includes(target) ? 'failed' : 'passed',
      }));
    },
    onFallback: () => void seen.fallbacks++,
    onReport: (report, isNews) => void (isNews && seen.lines.push(...dataPathLines(report))),
  });
  return { clock, driver, seen, state, monitor };
}

test('a new node on which only nftables passes switches to it, and says so', async (t) => {
  const { monitor, seen } = await aNode({ ipvs: ['service', 'api'] });
  await monitor.test();
  t.like(seen, { switches: ['nftables'], fallbacks: 1 });
  t.is(
    seen.lines[0],
    'With IPVS, a test pod could not reach a Service and the API, so this node uses nftables for Services.',
  );
  t.is(monitor.condition?.status, 'True');
});

test('a driver that was requested or used before is never changed', async (t) => {
  const { monitor, seen } = await aNode({ ipvs: ['service'] }, 'ipvs');
  await monitor.test();
  t.deepEqual([seen.switches, monitor.condition?.status], [[], 'False']);
});

test('IPVS stays once it has passed', async (t) => {
  const { monitor, seen, state } = await aNode({});
  await monitor.test();
  state.blocked = { ipvs: ['service'] };
  await monitor.test();
  t.deepEqual([seen.switches, monitor.condition?.status], [[], 'False']);
});

test('if nftables fails too, IPVS returns, and they are compared again only when the failures change', async (t) => {
  const { monitor, seen, state, clock } = await aNode({ ipvs: ['service', 'dns'], nftables: ['dns'] });
  await monitor.test();
  await clock.advance(600_000);
  t.deepEqual([seen.switches, seen.fallbacks], [['nftables', 'ipvs'], 0]);
  state.blocked = { ipvs: ['service'] };
  await clock.advance(60_000);
  t.deepEqual([seen.switches.at(-1), seen.fallbacks], ['nftables', 1]);
});

test('a failure is reported once and clears within a minute of its cause; then nothing is scheduled', async (t) => {
  const { monitor, seen, state, clock } = await aNode({ ipvs: ['pod', 'service'] });
  await monitor.test();
  await clock.advance(3_600_000);
  t.deepEqual([seen.switches, seen.lines.length], [[], 2]);
  state.blocked = {};
  await clock.advance(60_000);
  t.is(monitor.condition?.status, 'True');
  t.false(clock.step());
});

test('simultaneous requests share one test', async (t) => {
  const { monitor, seen } = await aNode({});
  await Promise.all(Array.from({ length: 50 }, () => monitor.test()));
  t.is(seen.probes, 1);
});

test('a test that cannot run is skipped, not failed, and one that waits for the Services runs later', async (t) => {
  const { monitor, seen, state, clock } = await aNode({});
  state.error = new Error('perl is not installed');
  t.like(await monitor.test(), { skipped: 'perl is not installed' });
  Object.assign(state, { error: undefined, problem: 'no Services yet' });
  const waiting = monitor.test();
  await clock.advance(20_000);
  t.like(await waiting, { skipped: 'no Services yet' });
  t.is(monitor.condition?.status, 'Unknown');
  state.problem = undefined;
  await clock.advance(60_000);
  t.deepEqual([monitor.condition?.status, seen.switches], ['True', []]);
});

test("a test pod takes neither a reserved address nor the last one, and does not change pods' addresses", (t) => {
  const addresses = new PodAddresses(parseIpRange('10.200.0.0/29')!);
  const borrow = () => addresses.borrow((address) => address !== '10.200.0.6');
  t.deepEqual([borrow(), addresses.allocate()], ['10.200.0.5', '10.200.0.2']);
  t.deepEqual([borrow(), borrow(), addresses.allocate()], ['10.200.0.4', undefined, '10.200.0.3']);
});

test('a test during which the node gets another pod CIDR is repeated, and its failures are not reported', async (t) => {
  const [clock, driver] = [new ManualClock(), await chooseDriver('nftables', async () => 'ipvs')];
  const rules = { frontendAt: () => api };
  const networkWith = (pods: string) => ({ driver, pods, services: '10.96.0.0/12', problem() {}, rules }) as never;
  let network: TestedNetwork = networkWith('10.200.0.0/24');
  const monitor = new DataPathMonitor({
    clock,
    network: () => network,
    async probe({ pods }) {
      network = networkWith('10.200.1.0/24');
      return [{ target: 'pod', address: '', outcome: pods === network.pods ? 'passed' : 'failed' }];
    },
    onFallback() {},
    onReport() {},
  });
  t.like((await monitor.test()).checks, [{ outcome: 'passed' }]);
});
