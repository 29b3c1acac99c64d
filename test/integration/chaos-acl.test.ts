/** Fault injection in a cluster where each process has only the permissions of its role. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { type RoleName, RoleProcess, whyNoCluster } from '../harness/cluster-processes.js';
import { freePort } from '../harness/nats-server.js';
import { rawApi } from '../harness/raw-api.js';
import { runTroupe } from '../harness/troupe-process.js';
import { AclStage } from './acl-stage.js';

const why = whyNoCluster();
const real = why === undefined ? test : (title: string) => test.skip(`${title} (${why})`, () => {});

real('faults reach hosts, gateways and agents, from an operator whose key allows chaos and from the API', async (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-chaos-rights-'));
  const stage = new AclStage(t);
  stage.ends(() => rmSync(data, { recursive: true, force: true }));
  stage.make({ cluster: 'c', hosts: '1', gateways: '1', nodes: 'sim:2', allowChaos: true });
  const nats = await stage.nats();
  const redis = await stage.redis();
  const bus = ['--cluster', 'c', '--bus', `nats://127.0.0.1:${nats.port}`];
  const keyOf = (member: string) => ['--bus-nkey-file', path.join(stage.out, 'c', member, 'bus.nkey')];
  const storeOf = (member: string) => [
    `--store=redis://c.${member}@127.0.0.1:${redis.port}`,
    `--store-password-file=${path.join(stage.out, 'c', member, 'store.password')}`,
  ];
  const start = (role: RoleName, name: string, ...flags: readonly string[]) => {
    const own = ['--name', name, '--allow-chaos', ...keyOf(`${role}.${name}`), ...flags];
    const one = new RoleProcess(role, path.join(data, name), [...bus, ...own]);
    stage.ends(() => one.stop());
    return one;
  };
  const host = start('host', 'host-1', ...storeOf('host.host-1'));
  const api = ['--api', `127.0.0.1:${await freePort()}`];
  const gateway = start('gateway', 'gateway-1', ...storeOf('gateway.gateway-1'), ...api);
  const agent = start('node', 'sim', '--runtime', 'simulated', '--nodes', '2');
  await Promise.all([host, agent].map((one) => one.prints(/ ready after/)));
  const [, kubeconfig] = await gateway.prints(/kubeconfig +(\S+)\n/);

  const troupe = async (...args: string[]) => (await runTroupe([...args, ...bus, ...keyOf('operator.admin')])).stdout;
  const said = await troupe('chaos', 'delay', 'changes.>', '--rate', '0.1', '--for', '30s');
  for (const who of ['agent sim', 'gateway gateway-1', 'host host-1'])
    t.true(said.includes(`${who}: delay changes.>`), said);
  t.regex(await troupe('chaos', 'status'), /^agent +sim +\d+ +delay changes\.>/m);
  t.regex(await troupe('chaos', 'calm'), /agent sim: stopped all faults/);

  const throughApi = async (...args: string[]) => (await runTroupe([...args, '--kubeconfig', kubeconfig!])).stdout;
  const dropped = await throughApi('chaos', 'drop', 'ask.>', '--for', '1m');
  for (const who of ['agent sim', 'gateway gateway-1', 'host host-1']) t.true(dropped.includes(`${who}: drop ask.>`), dropped);
  t.regex(await throughApi('chaos', 'calm'), /gateway gateway-1: stopped all faults/, 'the fault spares its own removal');
  t.regex(await throughApi('chaos', 'kill', 'shard', 'secrets#*'), /^host-1: secrets#\d dropped at epoch/);
  await t.throwsAsync(throughApi('chaos', 'kill', 'gateway', '*'), { message: /it is the last gateway/ });

  t.is(await troupe('chaos', 'kill', 'agent', 'sim-2'), 'agent sim: killed\n');
  t.is(await agent.ended(), null);
  t.deepEqual(nats.log.match(/.*Violation.*/g), null);
});

real('the API kills actors but nothing else if NATS does not allow chaos, whatever the flags', async (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-chaos-rights-'));
  const stage = new AclStage(t);
  stage.ends(() => rmSync(data, { recursive: true, force: true }));
  stage.make({ cluster: 'c', hosts: '1', gateways: '1' });
  const [nats, redis] = [await stage.nats(), await stage.redis()];
  const start = (role: RoleName, ...flags: readonly string[]) => {
    const secrets = path.join(stage.out, 'c', `${role}.${role}-1`);
    const one = new RoleProcess(role, path.join(data, role), [
      ...['--cluster', 'c', '--name', `${role}-1`, '--bus', `nats://127.0.0.1:${nats.port}`],
      `--bus-nkey-file=${path.join(secrets, 'bus.nkey')}`,
      `--store=redis://c.${role}.${role}-1@127.0.0.1:${redis.port}`,
      `--store-password-file=${path.join(secrets, 'store.password')}`,
      ...flags,
    ]);
    stage.ends(() => one.stop());
    return one;
  };
  await start('host', '--allow-chaos').prints(/ ready after/);
  const [, kubeconfig] = await start('gateway', '--api', `127.0.0.1:${await freePort()}`).prints(/kubeconfig +(\S+)\n/);
  const kill = (target: string, selector: string) =>
    rawApi(kubeconfig!)('POST', '/troupe/v1/faults', JSON.stringify({ action: 'kill', target, selector }));
  t.like(await kill('actor', 'namespaces/default'), { status: 201, body: { name: 'namespaces/default' } });
  const { status, body } = await kill('shard', 'pods#1');
  t.is(status, 403);
  t.regex(body.message, /NATS does not allow fault injection/);
});
