/** Runs the agent together with the supervisor's network work: updates, settings, certificates and downloads. */
import path from 'node:path';
import { type NodeOptions, runNode } from '../../../server/cluster/node.js';
import { fileLogger } from '../../../server/process/file-logger.js';
import { keepOutputRotated } from '../../../server/process/log-rotation.js';
import type { ProcessContext } from '../../../server/process/process-ports.js';
import { stderr } from '../../../server/process/terminal.js';
import { FleetDirectory } from '../../state/fleet-directory.js';
import { FleetMachine } from '../fleet-machine.js';
import { writeProcessFiles } from '../launcher.js';
import { type MonitorLink, signalMonitor } from './monitor-link.js';
import { OwnAgent } from './own-agent.js';

/** The monitor checks once a second. */
const HEARTBEAT_MS = 500;

/** Resolves once the node is registered. Exits the process if the agent cannot start. */
export async function runMonitoredAgent(options: NodeOptions, link: MonitorLink): Promise<void> {
  const onStart = (context: ProcessContext): void => {
    sendHeartbeats(link, context);
    followFleet(link, context).catch(({ message }: Error) => {
      context.progress.print(`troupe: failed to follow the cluster's changes: ${message}`);
      signalMonitor(link, 'supervise');
    });
  };
  try {
    // The monitor detects stalls, which saves the watchdog's thread.
    await runNode({ ...options, stallLimit: 'off' }, undefined, { onStart });
  } catch (error) {
    stderr.message(`troupe: ${(error as Error).message}`);
    process.exit(1); // A request to the control plane could keep the process alive without its agent.
  }
}

function sendHeartbeats(link: MonitorLink, context: ProcessContext): void {
  signalMonitor(link, 'heartbeat');
  context.clock.after(HEARTBEAT_MS, () => sendHeartbeats(link, context));
}

async function followFleet(link: MonitorLink, agentContext: ProcessContext): Promise<void> {
  const directory = new FleetDirectory(link.fleet);
  const { data } = directory.read();
  const dataDirectory = path.join(data, 'machine');
  const context = { ...agentContext, dataDirectory, logger: fileLogger(path.join(dataDirectory, 'machine.log')) };
  keepOutputRotated([path.join(data, 'run.log')]);
  const agent = new OwnAgent(link.specHash, {
    writeFiles: (spec) => writeProcessFiles(data, spec),
    requestRestart: () => signalMonitor(link, 'restart'),
    fail: () => process.kill(process.pid, 'SIGTERM'),
  });
  const handOver = (): Promise<never> => {
    signalMonitor(link, 'supervise');
    return new Promise(() => {});
  };
  await new FleetMachine(directory, agent, link.runtime, context, { monitor: { handOver } }).start();
}
