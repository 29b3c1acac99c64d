import test from 'ava';
import { dataPathLines, PLUGIN_NOT_TESTED, toDataPathCondition } from '../../../../networking/services/data-path.js';
import { takenPortsOf, toServicesCondition } from '../../../../networking/services/node-network-condition.js';
import { pluginChainOf } from '../../../../node-agent/cri/cni-chain.js';
import { ExternalLinks } from '../../../../node-agent/network/external/external-links.js';
import { findDisagreement, findPluginProblem } from '../../../../node-agent/network/external/plugin-problems.js';
import { PLUGIN_ANNOTATION } from '../../../../schemas/addresses/pod-ranges.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('the plug-ins are found behind Flannel and Multus', (t) => {
  const flannel = { plugins: [{ type: 'flannel', delegate: { hairpinMode: true } }, { type: 'portmap' }] };
  const shim = (name: string) => ({ type: 'multus-shim', clusterNetwork: `/host/etc/cni/net.d/${name}` });
  const files: Record<string, object> = { '10.conflist': flannel, '00.conf': shim('00.conf') };
  const chainOf = (config: unknown) => pluginChainOf(JSON.stringify(config), (name) => JSON.stringify(files[name]));
  for (const config of [flannel, { type: 'multus', delegates: [flannel] }, shim('10.conflist')])
    t.deepEqual(chainOf(config), ['bridge', 'portmap']);
  t.deepEqual(chainOf({ type: 'flannel', delegate: { type: 'ipvlan' } }), ['ipvlan']);
  t.deepEqual(chainOf({ type: 'bridge', vlan: 7 }), ['bridge with a VLAN']);
  const named = { type: 'multus', clusterNetwork: 'attachment', delegates: [flannel] };
  for (const config of [undefined, null, { plugins: [null] }, { type: 1 }, shim('00.conf'), shim('absent'), named])
    t.deepEqual(chainOf(config), ['']);
});

test('a plug-in whose traffic would bypass the rules of Troupe is refused', (t) => {
  const problem = (chain: string, policies: 'troupe' | 'external', isFiltered = true) =>
    findPluginProblem(chain.split(' '), { services: 'troupe', policies }, () => isFiltered);
  t.deepEqual(
    [problem('bridge portmap istio-cni', 'troupe'), problem('ptp', 'troupe', false), problem('cilium-cni', 'external')],
    [undefined, undefined, undefined],
  );
  for (const chain of ['cilium-cni', 'ptp portmap cilium-cni'])
    t.regex(problem(chain, 'troupe')!, /"cilium-cni".*--network-policies external/);
  for (const chain of ['', 'ptp ']) t.regex(problem(chain, 'troupe')!, /an unknown CNI plug-in/);
  t.regex(problem('bridge', 'external', false)!, /br_netfilter/);
});

test('nodes with the built-in network fail the data path of the others', (t) => {
  const ranges = new Map([
    ['a', { range: '10.208.0.0/24' }],
    ['b', { range: '10.208.1.0/24', isExternal: true as const }],
    ['c', { range: '10.208.2.0/24' }],
  ]);
  const report = { time: '', checks: [], skipped: PLUGIN_NOT_TESTED };
  const failed = { ...report, obstacles: findDisagreement(ranges, 'a') };
  t.deepEqual([toDataPathCondition(report).status, toDataPathCondition(failed).status], ['Unknown', 'False']);
  t.regex(dataPathLines(failed).join('\n'), /those on c, .*\n {2}Fix: give all nodes the same --network-plugin/);
});

test('a node keeps serving Services when its plug-in overwrites NetworkUnavailable', (t) => {
  const conditions = [
    { type: 'NetworkUnavailable', status: 'False', reason: 'FlannelIsUp' },
    toServicesCondition(['80/TCP']),
  ];
  const node = { metadata: { annotations: { [PLUGIN_ANNOTATION]: 'external' } }, status: { conditions } };
  t.deepEqual(takenPortsOf(node as unknown as Node), ['80/TCP']);
});

test('rules get no addresses before all running pods are known, and a pod waits for its own', async (t) => {
  const applied: string[] = [];
  let failure: Error | undefined;
  const links = new ExternalLinks(async (addresses) => {
    if (failure) throw failure;
    applied.push([...addresses].join());
  }, new ManualClock());
  links.guard('a', ['10.0.0.2', 'fd00::2']);
  links.guard('b', ['10.0.0.3']);
  links.markAdopted();
  failure = new Error('nft failed');
  links.guard('c', ['10.0.0.4']);
  await t.throwsAsync(links.waitForPolicies(), { message: 'nft failed' });
  failure = undefined;
  await links.waitForPolicies();
  links.release('a');
  t.deepEqual(applied, ['10.0.0.2,fd00::2,10.0.0.3', '10.0.0.2,fd00::2,10.0.0.3,10.0.0.4', '10.0.0.3,10.0.0.4']);
});
