/**
 * `troupe node`: the node agent for this machine or for simulated nodes. It connects to NATS and needs no inbound
 * connections.
 */
import { UpLink } from '../../node-agent/node/up-link.js';
import { DEFAULT_SERVICE_RANGE } from '../../schemas/addresses/service-ranges.js';
import { chooseMachine, type MachineChoice } from '../node/choose-machine.js';
import { knownClusterId } from '../node/cluster-id.js';
import type { NodeRegistrationFlags } from '../flags/node-registration-flags.js';
import { keepMachine } from '../node/kept-machine.js';
import { nodeNamesOf, startMachine } from '../node/machine.js';
import { type NetworkSwitch, networkSwitch } from '../node/machine-network.js';
import { ChaosDoor } from '../process/chaos-door.js';
import { keptAgentId } from './agent-id.js';
import { openBus } from './connections.js';
import { DeferredBus } from '../../bus/deferred-bus.js';
import { sleep } from '../../runtime/process/clock.js';
import type { Life } from '../process/process-ports.js';
import { removeRunFile, writeRunFile } from '../process/run-file.js';
import { nodeServiceRange, tellOfOtherRange } from './node-service-range.js';
import { livesUntilSignal, sinceStart } from './process-life.js';
import { type ClusterOptions, processName } from './settings.js';

const waitForBusMs = 2_000;

export interface NodeOptions extends ClusterOptions, MachineChoice, NodeRegistrationFlags {
  readonly data: string;
  readonly network?: NetworkSwitch;
}

export function node(options: NodeOptions): Promise<void> {
  return livesUntilSignal('node', options.data, async (life) => {
    const name = processName(options);
    const machineOptions = await chooseMachine(options, life.dataFolder, life.progress);
    nodeNamesOf(machineOptions, name); // Validate now, not after waiting for NATS.
    // `troupe down` finds this agent by the ID and the run file.
    const network = networkSwitch(life.dataFolder, options.network, knownClusterId(life.dataFolder) === undefined);
    const clusterId = keptAgentId(life.dataFolder, options.cluster, life.random);
    writeRunFile(life.dataFolder, { url: options.bus, runtime: machineOptions.runtime });
    keepMachine(life.dataFolder, machineOptions);
    life.ends.push(() => removeRunFile(life.dataFolder));
    const identity = { role: 'agent', name } as const;
    const late = new DeferredBus();
    const arriving = openBus(options, identity, life).then((nats) => {
      life.ends.unshift(() => nats.close());
      const chaos = options.allowChaos ? new ChaosDoor(nats, identity, life) : undefined;
      late.attach(chaos?.bus ?? nats);
      return chaos;
    });
    await soonOrLater(arriving, life);
    // Simulated pods make no connections, so simulated nodes do not wait for the Service CIDR.
    const link = machineOptions.runtime === 'docker' ? new UpLink(late, name, life.random) : undefined;
    const serviceRange = link ? await nodeServiceRange(link, arriving, life) : DEFAULT_SERVICE_RANGE;
    const machine = await startMachine(machineOptions, {
      ...life,
      bus: late,
      name,
      clusterId,
      serviceRange,
      network,
      isOneOfMany: true,
      registration: { labels: options.nodeLabels, taints: options.nodeTaints },
    });
    life.ends.push(() => machine.stop());
    (await arriving)?.openAgent(machine.nodeNames);
    await machine.registered;
    if (link) void tellOfOtherRange(link, serviceRange, life);
    const nodes =
      machine.nodeNames.length === 1 ? `Node ${machine.nodeNames[0]}` : `${machine.nodeNames.length} simulated nodes`;
    life.progress.say(`${nodes} of cluster ${options.cluster} ready after ${sinceStart()}.`);
  });
}

/**
 * Waits briefly for NATS, then continues without it, because running pods need their agent even while NATS is down.
 * Rejects if NATS refuses the connection during the wait; a later refusal exits the process.
 */
async function soonOrLater(arriving: Promise<unknown>, { clock }: Life): Promise<void> {
  let isLate = false;
  arriving.catch((error: Error) => {
    if (!isLate) return;
    process.stderr.write(`troupe: ${error.message}\n`);
    process.exit(1);
  });
  await Promise.race([arriving, sleep(clock, waitForBusMs)]);
  isLate = true;
}
