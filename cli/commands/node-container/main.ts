/** `troupe node-container COMMAND CLUSTER_ID`: what `troupe up` and `troupe down` run inside the node's container. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { Link } from '../../../bus/link/link.js';
import { claimedVolumes } from '../../../node-agent/volumes/volume-directories.js';
import { type DirectoryLock, lockDirectory } from '../../../runtime/snapshots/directory-lock.js';
import { DONE, ENGINE_SOCKET, VOLUME_MOUNT } from '../../../server/node/container/messages.js';
import { dockerImageStore } from '../../../server/node/runtimes/docker-images.js';
import { Progress } from '../../../server/process/progress.js';
import { leaveRestartsToParent } from '../../../server/process/restart-process.js';
import { EngineMachine } from './engine-machine.js';

/** The agent exits after this time without a poll, in case the engine has not passed on the end of its input. */
const SILENCE_MS_MAX = 60_000;
const STOP_MS_MAX = 15_000;
const LOCK_POLL_MS = 200;

/** Held until the process exits. */
let lock: DirectoryLock | undefined;

export async function runInNodeContainer([command, clusterId = '']: readonly string[]): Promise<void> {
  if (process.env['DOCKER_HOST'] !== `unix://${ENGINE_SOCKET}`)
    throw new Error("this command runs only in the node's container; see --node-container in `troupe up --help`");
  if (command === 'agent') return serveAgent(clusterId);
  if (command === 'distributed-agent') return serveDistributedAgent(clusterId);
  if (command === 'demo-image')
    await (await import('../../../server/node/demo-image.js')).buildDemoImage(
      dockerImageStore({ socketPath: ENGINE_SOCKET }),
      {
        yes: false,
        progress: new Progress(),
      },
    );
  else if (command === 'list-volumes') process.stdout.write(JSON.stringify(listVolumes()));
  else await removePods(clusterId, command === 'kill-pods');
  process.stdout.write(DONE, () => process.exit());
}

async function serveAgent(clusterId: string): Promise<void> {
  const opening = openExclusively(clusterId);
  opening.catch(() => {}); // The call `start` reports it.
  const { runAgent } = await import('./agent.js');
  const { link, onPoll } = openLink();
  await runAgent(link, opening, onPoll);
  lock?.release();
  process.exit();
}

async function serveDistributedAgent(clusterId: string): Promise<void> {
  const opening = openExclusively(clusterId);
  opening.catch(() => {}); // The first call reports it.
  const { DistributedAgent } = await import('./distributed-agent.js');
  const { link, onPoll } = openLink();
  new DistributedAgent(link, clusterId, opening, onPoll).serve();
}

function openLink(): { readonly link: Link; readonly onPoll: () => void } {
  leaveRestartsToParent();
  // @ts-expect-error The types omit this documented form.
  const link = new Link(Duplex.from({ readable: process.stdin, writable: process.stdout }));
  let silence: NodeJS.Timeout | undefined;
  void link.closed.then(() => setTimeout(() => process.exit(1), STOP_MS_MAX));
  return { link, onPoll: () => void (silence ??= setTimeout(() => link.close(), SILENCE_MS_MAX)).refresh() };
}

function listVolumes(): string[] {
  const root = path.join(VOLUME_MOUNT, claimedVolumes);
  return existsSync(root) ? readdirSync(root) : [];
}

async function removePods(clusterId: string, kills: boolean): Promise<void> {
  const machine = await openExclusively(clusterId);
  const { NodeCleanup } = await import('../../../server/lifecycle/node-cleanup.js');
  await new NodeCleanup(machine.dataDirectory, new Progress(), true).remove(true, kills);
  await machine.asRoot({ kind: 'unmount', path: path.join(machine.dataDirectory, 'pods') });
  await machine.release();
}

/** Waits for the agent of a `troupe up` that has been killed. Throws if another one keeps running. */
async function openExclusively(clusterId: string): Promise<EngineMachine> {
  for (let waitedMs = 0; !lock; waitedMs += LOCK_POLL_MS) {
    lock = await lockDirectory('/run').catch(() => pause(LOCK_POLL_MS, undefined));
    if (waitedMs === STOP_MS_MAX) new Progress().print("Waiting for the node's previous agent to stop …");
    if (!lock && waitedMs > SILENCE_MS_MAX + STOP_MS_MAX)
      throw new Error('another Troupe process manages this node; is this data directory a copy of a running one?');
  }
  return EngineMachine.open(clusterId);
}
