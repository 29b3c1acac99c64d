import test from 'ava';
import type { Frontend } from '../../../../../networking/services/frontends.js';
import { SwitchableRules } from '../../../../../node-agent/network/data-path/switchable-rules.js';
import type { DriverChoice } from '../../../../../node-agent/network/services/service-driver.js';
import type { ServiceRules } from '../../../../../node-agent/network/services/service-rules.js';

const at = (port: number): Frontend => ({
  kind: 'clusterIP',
  address: '10.96.0.9',
  protocol: 'TCP',
  port,
  ends: [],
  whenEmpty: 'refuse',
});

test('another driver gets the current frontends and ranges, and later changes', async (t) => {
  const calls: string[] = [];
  const portsOf = (frontends: readonly Frontend[]) => frontends.map(({ port }) => port).join();
  const recording = (name: string): ServiceRules => ({
    load: async (frontends) => void calls.push(`${name} load ${portsOf(frontends)}`),
    change: async (frontends, gone) => void calls.push(`${name} +${portsOf(frontends)} -${portsOf(gone)}`),
    setBridged: async () => {},
    setRemotePodRanges: async (ranges) => void calls.push(`${name} ${[...ranges].join()}`),
    setMachines: async (addresses) => void calls.push(`${name} machines ${[...addresses].join()}`),
    check: async () => {},
    close: () => void calls.push(`${name} close`),
  });
  const driver: DriverChoice = { current: 'ipvs', isOnTrial: true };
  const rules = new SwitchableRules(recording('ipvs'), driver, async (name) => recording(name));
  await Promise.all([
    rules.load([at(1), at(2)]),
    rules.setRemotePodRanges(new Set(['10.200.1.0/24'])),
    rules.setMachines(new Set(['192.0.2.2'])),
    rules.change([at(3)], [at(1)]),
    rules.switchTo('nftables'),
    rules.change([at(4)], []),
  ]);
  t.deepEqual(calls.slice(4), [
    'ipvs close',
    'nftables load 2,3',
    'nftables 10.200.1.0/24',
    'nftables machines 192.0.2.2',
    'nftables +4 -',
  ]);
  t.is(driver.current, 'nftables');
});
