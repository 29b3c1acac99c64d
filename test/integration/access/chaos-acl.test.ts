/** Fault injection in a cluster where each process has only the permissions of its role. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { type RoleName, RoleProcess, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';
import { AclStage } from './acl-stage.js';

const why = whyNoCluster();
const real = why === undefined ? test.serial : (title: string) => test.skip(`${title} (${why})`, () => {});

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
  const throughApi = async (...args: string[]) => (await runTroupe([...args, '--kubeconfig', kubeconfig!])).stdout;
  /** Processes have only a second to answer, so a command may have to be repeated on a busy machine. */
  const prints = async (run: typeof troupe, command: string, expected: RegExp) => {
    const print = () => run('chaos', ...command.split(' ')).catch((error: Error) => error.message);
    t.regex(await until(print, (text) => expected.test(text)), expected);
  };
  const inAll = (fault: string) =>
    new RegExp(['agent sim', 'gateway gateway-1', 'host host-1'].map((who) => `${who}: ${fault}.*\n`).join(''));
  await prints(troupe, 'delay changes.> --rate 0.1 --for 10m', inAll('delay changes.>'));
  await prints(troupe, 'status', /^agent +sim +\d+ +delay changes\.>/m);
  await prints(troupe, 'calm', inAll('stopped all faults'));

  // This fault covers the subjects of the API's own requests, which must be exempt.
  await prints(throughApi, 'drop ask.> --for 10m', inAll('drop ask.>'));
  await prints(throughApi, 'calm', inAll('stopped all faults'));
  await prints(throughApi, 'kill shard secrets#*', /^host-1: secrets#\d dropped at epoch/);
  await prints(throughApi, 'kill gateway *', /it is the last gateway/);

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
      '--cluster=c',
      `--name=${role}-1`,
      `--bus=nats://127.0.0.1:${nats.port}`,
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
  const api = rawApi(kubeconfig!);
  const kill = (target: string, selector: string) =>
    until(
      () => api('POST', '/troupe/v1/faults', JSON.stringify({ action: 'kill', target, selector })),
      ({ status, body }) => status < 500 && !/accepts only killed actors/.test(body.message), // The host was too slow.
    );
  t.like(await kill('actor', 'namespaces/default'), { status: 201, body: { name: 'namespaces/default' } });
  const { status, body } = await kill('shard', 'pods#1');
  t.is(status, 403);
  t.regex(body.message, /NATS does not allow fault injection/);
});
