/** Two machines with different runtimes, of which the worker then changes to containerd and loses power. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { until, waitFor } from '../../../../harness/deadlines.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { lastLogLines, mustRunOn, parseJoinToken } from '../../../../harness/lab/machine-commands.js';
import { noUpstream } from '../../../../harness/cluster/troupe-process.js';
import { kubectlOn, startMachines } from '../firewalls/behind-firewalls.js';
import { Exposure } from '../firewalls/exposure.js';
import { runScript } from '../firewalls/firewalled-machine.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

/** If set, the idle worker's memory is measured after this time. V8 returns the memory of a start within two minutes. */
const idleSeconds = Number(process.env['TROUPE_IDLE_SECONDS'] ?? 0);

/** Prints the PSS of the agent, its supervisor and Troupe's containerd. */
const MEMORY = `for process in /proc/[0-9]*; do
  name=$(tr '\\0' ' ' < $process/cmdline | grep -oE '^\\S*containerd --config /run/troupe|^\\S*node .*main.js (node|run) ' | sed -E 's/.*(containerd).*/\\1/; s/.*main.js (\\w+) /troupe \\1/') || true
  [ -z "$name" ] || awk -v name="$name" '/^Pss:/ { printf "%s %.0f MB, ", name, $2 * 1024 / 1e6 }' $process/smaps_rollup
done 2> /dev/null`;

export const platform: Platform = {
  summary: 'troupe init with containerd, troupe join with Docker, and troupe change-runtime',
  async run(context) {
    const lab = await startMachines(context, { LAB_OWN_LOGS: 'yes' });
    const [first, second] = [lab.machines[0]!, lab.machines[1]!];
    const step = <T>(title: string, work: () => Promise<T>): Promise<T> =>
      context.progress.step(title, work).catch((error: Error) => {
        throw new Error(`${title}: ${error.message}\n${lastLogLines(lab.machines)}`, { cause: error });
      });
    await step('troupe init and troupe join', async () => {
      const token = parseJoinToken(await mustRunOn(first, 'init', '--runtime', 'containerd', ...noUpstream));
      await mustRunOn(first, 'image', 'import', TEST_IMAGE);
      await mustRunOn(second, 'join', token);
    });
    const k = kubectlOn(first, 'etc/troupe/admin.kubeconfig');
    const runtimes = () => k.ok('get nodes -o jsonpath={.items[*].status.nodeInfo.containerRuntimeVersion}');
    const assertTraffic = async () => {
      const exposure = await Exposure.deploy(lab, k, lab.machines);
      await exposure.assertOpen();
      return exposure;
    };
    await step('Pods, Services and host ports across both runtimes', async () => {
      await assertTraffic();
      assert.match(await runtimes(), /^containerd:\S+ docker:/);
    });
    await step('troupe change-runtime', async () => {
      await assert.rejects(mustRunOn(second, 'change-runtime', 'containerd'), /while pods run in Docker/);
      await k.ok('drain m2 --force');
      await mustRunOn(second, 'change-runtime', 'containerd');
      await mustRunOn(second, 'image', 'import', TEST_IMAGE);
      await k.ok('uncordon m2');
      await until(runtimes, (text) => /^containerd:\S+ containerd:/.test(text));
      await pause(idleSeconds * 1_000);
      if (idleSeconds > 0) context.note(`an idle worker: ${await runScript(second, MEMORY)}PSS`);
      await assertTraffic();
    });
    await step('A power failure, and NetworkPolicies', async () => {
      process.kill(Number(second.pid), 'SIGKILL');
      await waitFor(() => second.pid === undefined);
      second.powerOn();
      const state = () =>
        k.ok('get pod m2 -o jsonpath={.status.containerStatuses[0].restartCount},{.status.containerStatuses[0].ready}');
      await until(state, (text) => text === '1,true', 120_000);
      await (await assertTraffic()).assertPoliciesHold();
    });
    await step('troupe reset', async () => {
      for (const machine of [second, first]) {
        await mustRunOn(machine, 'reset', '--yes');
        const traces =
          'ls -d /var/lib/troupe-machine /run/troupe/containerd-* 2> /dev/null; grep -ls [c]ontainerd-shim /proc/[0-9]*/cmdline';
        assert.equal(await runScript(machine, `(${traces}) || true`), '');
      }
    });
  },
};
