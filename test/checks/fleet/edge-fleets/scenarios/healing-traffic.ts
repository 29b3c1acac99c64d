/**
 * Each idle node of a site with healing, five pods and their spares uses at most 50 MB a month on the uplink. The
 * measurement takes an hour, or TROUPE_IDLE_SECONDS. It also prints the memory of the nodes' processes.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { mallocSettings } from '../../../../../fleet/supervisor/machine-unit.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';
import { application, openShop, showSite, waitUntilProtected } from '../healing-shop.js';
import { describeMemory } from '../machine-memory.js';
import { LINK, MONTH_MB_MAX, NAMES, perMonthMb, SECONDS } from './idle-traffic.js';

export const scenario: EdgeScenario = {
  remoteMachines: 2,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    await uplink.set({ ...LINK, kilobitsPerSecond: LINK.kilobitsPerSecond * remote.length });
    Object.assign(process.env, mallocSettings); // The lab has no systemd, and its commands inherit this environment.
    await createFleet(edge, { token: ['--site', 'shop'] });
    await loadTestImage(remote);
    await openShop(
      hub,
      NAMES.flatMap((name) => application(name)),
    );
    await progress.step('the pods start', () => pause(120_000));
    await waitUntilProtected(hub, remote, NAMES.length);
    await progress.step('a heartbeat confirms all changes', () => pause(65_000));
    await uplink.takeTraffic();
    await progress.step(`idle for ${SECONDS} s`, () => pause(SECONDS * 1_000));
    const { upBytes, downBytes, bytesByPort } = await uplink.takeTraffic();
    // Each node has five pods or spares.
    const monthMb = perMonthMb(upBytes + downBytes) / remote.length;
    progress.print(
      `  ${monthMb.toFixed(1)} MB a month for each node: ${JSON.stringify(bytesByPort)}\n${await showSite(hub)}`,
    );
    for (const node of remote)
      progress.print(`  agent: ${describeMemory(node, 'node')}\n  monitor: ${describeMemory(node, 'run')}`);
    await waitUntilProtected(hub, remote, NAMES.length);
    assert.ok(monthMb <= MONTH_MB_MAX, `a node would use ${monthMb.toFixed(1)} MB a month`);
  },
};
