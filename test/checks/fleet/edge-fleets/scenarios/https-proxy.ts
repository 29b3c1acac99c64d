/**
 * Sites whose only way out is Debian's Tinyproxy, which requires a password. One machine uses the public endpoint by a
 * name that only the proxy can resolve. The other has an ordinary token.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { appendFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { machineSuite, unpackPackage } from '../../../../../tools/debian-package.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../../harness/lab/machine-commands.js';
import { runsPod } from '../../../../harness/lab/clocks.js';
import { reboot } from '../../../../harness/lab/reboot.js';
import { simulated } from '../../../../harness/lab/scenario.js';
import type { EdgeScenario } from '../edge-lab.js';

const PROXY_PORT = 3128;

/** The proxy exits with its machine. */
async function startProxy(machine: LabMachine): Promise<void> {
  const suite = machineSuite();
  if (suite === undefined) throw new Error("this scenario requires Debian's tinyproxy-bin");
  const directory = path.join(machine.directory, 'proxy');
  await unpackPackage(directory, { name: 'tinyproxy-bin', suite, withDependencies: false });
  const config = path.join(directory, 'tinyproxy.conf');
  writeFileSync(config, `Port ${PROXY_PORT}\nTimeout 600\nBasicAuth shop secret\nConnectPort 443\nConnectPort 16443\n`);
  const command = [path.join(directory, 'usr/bin/tinyproxy'), '-d', '-c', config];
  spawn('nsenter', ['-a', '-t', machine.pid!, ...command], { stdio: 'ignore' }).unref();
}

export const scenario: EdgeScenario = {
  remoteMachines: 2,
  hasEngine: false,
  async run({ hub, remote, uplink, progress }) {
    const [m2, m3] = remote as [LabMachine, LabMachine];
    await uplink.set({ allowedPorts: [PROXY_PORT], roundTripMs: 600, kilobitsPerSecond: 64, loss: 0.02 });
    appendFileSync(hub.fileIn('etc/hosts'), `\n${hub.plan.address} hub.test\n`);
    const [printed] = await Promise.all([mustRunOn(hub, 'init', ...simulated), startProxy(hub)]);
    await mustRunOn(hub, 'machines', 'expose', '--port', '9443', '--public-address', 'hub.test:9443');
    await mustRunOn(hub, 'settings', 'set', '--machine', 'm1', '--edge-ports', '8080,8443');
    await mustRunOn(hub, 'machines', 'expose', '--public-address', 'hub.test');
    const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--site', 'shop'));
    // Only the command has the variable. It is gone after the reboot, as it is for a systemd service.
    const join = (machine: LabMachine, text: string, password: string) => {
      const environment = {
        HTTPS_PROXY: `http://shop:${password}@${hub.plan.address}:${PROXY_PORT}`,
        NO_PROXY: 'localhost',
      };
      return runOn(machine.withEnvironment(environment), 'join', text, ...simulated);
    };
    const { stderr } = await join(m2, token, 'mistyped');
    assert.match(stderr, /proxy [\d.]+:3128: status 40[17]/);
    assert.doesNotMatch(stderr, /mistyped/);
    const outcomes = await progress.step('join', () =>
      Promise.all([join(m2, token, 's%65cret'), join(m3, parseJoinToken(printed), 'secret')]),
    );
    for (const outcome of outcomes) assert.equal(outcome.code, 0, outcome.stderr);
    assert.equal(statSync(m2.fileIn('etc/troupe/proxy.json')).mode & 0o777, 0o600);
    await reboot(remote);
    await progress.step('pods start after a reboot', async () => {
      for (const { plan } of remote) await runsPod(hub, `${plan.name}-1`, plan.name);
    });
    assert.match((await runOn(m2, 'doctor')).stdout, /all control-plane nodes are reachable/);
  },
};
