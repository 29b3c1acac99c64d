/** The node agent in the node's container. It talks to `troupe up` on its standard input and output. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import type { Link } from '../../../bus/link/link.js';
import { LinkStreams } from '../../../bus/link/link-streams.js';
import { LinkedBus } from '../../../bus/link/linked-bus.js';
import type { NodeContainerLink } from '../../../features/feature.js';
import type { FindLogins } from '../../../node-agent/containers/node-logins.js';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { ENGINE_CLIENT_ANNOTATION } from '../../../schemas/kinds/core/node-labels.js';
import { serviceFeed } from '../../../schemas/messages/service-feeds.js';
import { LogMirror } from '../../../server/node/container/log-mirror.js';
import type { NodePoll, NodePollReply, NodeStart, RelayedServer } from '../../../server/node/container/messages.js';
import { dialAsStream, streamOfSocket } from '../../../bus/link/socket-stream.js';
import { awaitDataPathReport, requestDataPathReport } from '../../../server/node/data-path-file.js';
import { type Machine, startMachine } from '../../../server/node/machine.js';
import { persistMachine } from '../../../server/node/persisted-machine.js';
import { resolveMachineOptions } from '../../../server/node/resolve-machine-options.js';
import { listen } from '../../../server/process/listen.js';
import { type Cleanups, processPorts, runCleanups } from '../../../server/process/process-ports.js';
import { Progress } from '../../../server/process/progress.js';
import { writeRunFile } from '../../../server/process/run-file.js';
import { startAgentWatchdog } from '../../../server/watchdog/start-agent-watchdog.js';
import type { EngineMachine } from './engine-machine.js';
import { findOfferedPorts } from './offered-ports.js';
import { relayingLogger } from './relaying-logger.js';

const USUAL_PORTS = { api: 6_443, kubelet: 10_250 };
/** For all pods of the node together. */
const CONNECTIONS_MAX = 1_024;

/** Resolves when the link has closed and the agent has stopped. `onPoll` is called while `troupe up` is alive. */
export async function runAgent(link: Link, opening: Promise<EngineMachine>, onPoll: () => void): Promise<void> {
  let machine: Machine | undefined;
  const cleanups: Cleanups = [];
  const streams = new LinkStreams(link);
  link.handle('start', async (start: NodeStart) => {
    const engineMachine = await opening;
    machine = await startAgent(start, engineMachine, { link, streams }, cleanups);
    const services = start.context.network === 'on' ? machine.agent?.feeds.subscribe(serviceFeed) : undefined;
    const mirror = new LogMirror(engineMachine.dataDirectory);
    let addresses: ReadonlyMap<number, string> = new Map();
    link.handle('poll', async (pieces: NodePoll): Promise<NodePollReply> => {
      onPoll();
      addresses = await findOfferedPorts(
        services?.items.values() ?? [],
        [...(machine?.agent?.pods ?? [])].map(({ pod }) => pod),
      );
      return { ports: [...addresses.keys()], cursors: mirror.append(pieces) };
    });
    link.handle('data-path', (testsAgain: boolean) =>
      (testsAgain ? requestDataPathReport : awaitDataPathReport)(engineMachine.dataDirectory),
    );
    streams.handle('port', (port: number) => dialAsStream(addresses.get(port) ?? '127.0.0.1', port));
  });
  await link.closed;
  await machine?.stop();
  await runCleanups(cleanups);
}

async function startAgent(
  { choice, context, isIngressProxyOff, hasPodsApi, clientHost }: NodeStart,
  { dataDirectory, hostNetwork, asRoot, hostRoot }: EngineMachine,
  { link, streams }: NodeContainerLink,
  cleanups: Cleanups,
): Promise<Machine> {
  const ports = processPorts(relayingLogger(link), new Progress());
  const options = await resolveMachineOptions({ ...choice, runtime: 'docker' }, dataDirectory, ports.progress);
  // The clean-up of `troupe down` finds the pods by these two files.
  writeFileAtomicSync(path.join(dataDirectory, 'cluster-id'), `${context.clusterId}\n`, 0o644);
  persistMachine(dataDirectory, options);
  writeRunFile(dataDirectory, { url: '', runtime: 'docker' });
  const logins: FindLogins = (reference) => link.call('logins', reference);
  const relay = (kind: RelayedServer['kind'], address: string) => relayServer(kind, address, link, streams);
  const { containment, earlierRestarts } = startAgentWatchdog(choice, { ...ports, dataDirectory, cleanups });
  return startMachine(options, {
    ...ports,
    ...context,
    containment,
    registration: { earlierRestarts },
    bus: new LinkedBus(link, streams),
    dataDirectory,
    isControlPlane: true,
    ingressProxy: { host: '127.0.0.1', isOff: isIngressProxyOff },
    openPort: (_node, address) => relay('kubelet', address),
    openPodsApi: hasPodsApi ? (address) => relay('api', address) : undefined,
    inContainer: {
      hostNetwork,
      asRoot,
      hostRoot,
      logins,
      userLink: { link, streams },
      annotations: { [ENGINE_CLIENT_ANNOTATION]: clientHost },
    },
  });
}

/** Listens on behalf of a server of `troupe up`, and returns the port. */
async function relayServer(
  kind: RelayedServer['kind'],
  address: string,
  link: Link,
  streams: LinkStreams,
): Promise<number | undefined> {
  let target: number | undefined;
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    streams.connect(streamOfSocket(socket), 'server', target),
  );
  server.maxConnections = CONNECTIONS_MAX;
  const start = async (host: string, port: number): Promise<number> => {
    await once(server.listen({ host, port }), 'listening');
    return (server.address() as AddressInfo).port;
  };
  const port = await listen({ start }, address, [USUAL_PORTS[kind], 0]);
  target = await link.call('open-server', { kind, address, port } satisfies RelayedServer);
  return target ? port : undefined;
}
