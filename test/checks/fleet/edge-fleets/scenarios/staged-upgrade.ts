/**
 * Rolls out a tampered package, a broken one and a good one in two stages, through port 443 on a slow and lossy link.
 * The canary runs a real pod throughout. One worker has no site, and one is off until the rollout is complete.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import Docker from 'dockerode';
import { release } from '../../../../../schemas/release.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { anotherVersion } from '../../../../harness/lab/another-version.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { mustRunOn, parseJoinToken, runVersionOn } from '../../../../harness/lab/machine-commands.js';
import { assertRefused } from '../../../../harness/lab/machine-shell.js';
import { create, cutPower, runClient, simulated } from '../../../../harness/lab/scenario.js';
import { type EdgeScenario } from '../edge-lab.js';
import { dataOf, selectedOn, startRollout, versionOf, waitForRollout } from '../rollout-checks.js';
import { runWebPod } from '../web-workloads.js';

const LINK = { allowedPorts: [443], roundTripMs: 100, kilobitsPerSecond: 4_000, loss: 0.005 };
const STAGES = ['--stage', 'canary', '--stage', 'shop,:no-site', '--max-unavailable', '2'];

/** Flips one bit of the smallest part that the hub serves, which is the program. */
function tamper(hub: LabMachine): void {
  const [file] = globSync(`${dataOf(hub)}/programs/packages/*/*`).toSorted(
    (a, b) => statSync(a).size - statSync(b).size,
  );
  const bytes = readFileSync(file!);
  bytes[bytes.length - 100]! ^= 1;
  writeFileSync(file!, bytes);
}

async function containersOn(machine: LabMachine): Promise<readonly string[]> {
  const docker = new Docker(machine.docker);
  const states = (await docker.listContainers({ all: true })).map(async ({ Id }) => {
    const { State } = await docker.getContainer(Id).inspect();
    return `${Id} ${State.Status} ${State.StartedAt}`;
  });
  return (await Promise.all(states)).toSorted();
}

export const scenario: EdgeScenario = {
  hubMachines: 2,
  remoteMachines: 2,
  hasEngine: true,
  async run({ lab, hub, remote, uplink, progress }) {
    const [plain, canary, offline] = [lab.machines[1]!, ...remote] as [LabMachine, LabMachine, LabMachine];
    const workers = (...words: readonly string[]) => mustRunOn(hub, 'upgrade', 'workers', ...words);
    await uplink.set(LINK);
    await progress.step('init and join', async () => {
      const direct = parseJoinToken(await mustRunOn(hub, 'init', ...simulated));
      await mustRunOn(hub, 'settings', 'set', '--machine', 'm1', '--edge-ports', '8080,8443');
      await mustRunOn(hub, 'machines', 'expose');
      const site = { apiVersion: 'troupe.dev/v1', kind: 'Site', metadata: { name: 'shop' } };
      await create(hub, { ...site, spec: { heartbeatSeconds: 5 } });
      const tokenFor = async (site: string) =>
        parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--site', site));
      const canaryToken = await tokenFor('canary');
      const shopToken = await tokenFor('shop');
      await Promise.all([
        loadTestImage([canary]),
        mustRunOn(plain, 'join', direct, ...simulated),
        mustRunOn(canary, 'join', canaryToken),
        mustRunOn(offline, 'join', shopToken, ...simulated),
      ]);
    });
    cutPower(offline);
    const pod = await runWebPod(hub, 'web', 'm3');
    const [containers, old] = [await containersOn(canary), selectedOn(canary)];
    const good = versionOf('0.9.0');

    await progress.step('bad requests are refused', async () => {
      await assertRefused(hub, /has no rollout/, 'upgrade', 'workers');
      await assertRefused(hub, /canry selects no worker/, 'upgrade', 'workers', 'start', '--stage', 'canry');
      await assertRefused(canary, /run this command on a control-plane node/, 'upgrade', 'workers', 'start');
      await assertRefused(
        hub,
        /is not the binary of Node.js/,
        'upgrade',
        'workers',
        'start',
        '--node-binary',
        '/bin/sh',
      );
      const ahead = anotherVersion({ ...release, format: release.format + 2 });
      const { stderr } = await runVersionOn(ahead, hub, 'upgrade', 'workers', 'start');
      assert.match(stderr, /upgrade the control-plane nodes first/);
    });

    await progress.step('a tampered package is rejected', async () => {
      await startRollout(good, hub, ...STAGES);
      tamper(hub);
      const { message } = await waitForRollout(hub, 'Halted m2=Pending m3=Failed m4=Offline');
      assert.match(message!, /^m3 failed: the download does not match the SHA-256 digest/);
      assert.deepEqual(globSync(`${dataOf(canary)}/programs/0.9.0*`), []);
      await assertRefused(hub, /another is unfinished/, 'upgrade', 'workers', 'start');
      await workers('abort');
    });

    await progress.step('a broken package rolls back and halts the rollout', async () => {
      await startRollout(versionOf('0.8.9', { node: "throw new Error('no such feature');" }), hub, ...STAGES);
      const { message } = await waitForRollout(hub, 'Halted m2=Pending m3=Failed m4=Offline');
      assert.ok(message!.startsWith(`m3 failed: rolled back to ${release.version}-`), message);
      assert.match(message!, /, because 0\.8\.9-\w+ is broken: .*no such feature/);
      progress.print(await workers());
      assert.deepEqual([plain, canary].map(selectedOn), [old, old]);
      await eventually(() => runClient(hub, 'exec', pod, '--', 'true'));
      await workers('abort');
    });

    await progress.step('a good package passes both stages', async () => {
      await startRollout(good, hub, ...STAGES);
      await waitForRollout(hub, 'Running m2=Pending m3=Restarting m4=Offline');
      await workers('pause');
      await waitForRollout(hub, 'Paused m2=Pending m3=Upgraded m4=Offline');
      await workers('resume');
      await waitForRollout(hub, 'Complete m2=Upgraded m3=Upgraded m4=Offline');
      progress.print(await workers());
    });

    await progress.step('the offline worker is upgraded when it returns', async () => {
      offline.powerOn();
      while (offline.pid === undefined) await pause(100);
      await waitForRollout(hub, 'Complete m2=Upgraded m3=Upgraded m4=Upgraded');
      await eventually(async () =>
        assert.equal((await mustRunOn(hub, 'machines')).match(/ Ready +0\.9\.0 /g)?.length, 3),
      );
    });
    await runClient(hub, 'exec', pod, '--', 'true');
    assert.deepEqual(await containersOn(canary), containers);
    await mustRunOn(canary, 'upgrade', 'back');
    assert.equal(selectedOn(canary), old);
  },
};
