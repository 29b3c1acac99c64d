/**
 * Serves exec, attach, port-forward and logs for the node's pods. Errors close the stream and use Kubernetes' messages.
 */
import type { BusStream } from '../../bus/stream.js';
import { BadRequestError, InternalError, NotFoundError, StatusError, type Status } from '../../schemas/errors.js';
import { type PodStreamOpen, streamChannel } from '../../schemas/messages/node-link.js';
import type { ContainerRuntime } from '../containers/container-runtime.js';
import { RuntimeError } from '../containers/container-runtime.js';
import type { ActiveFaults } from '../node/agent-features.js';
import type { PodWorker } from './pod-worker.js';
import { containerNamed, namesOfContainers, findTerminatedStatus } from './pod-facts.js';
import { readExecSettings } from '../../schemas/stacks/exec-settings.js';
import { findHeld } from './await-attach.js';

type Find = (open: PodStreamOpen) => PodWorker | undefined;

/** Never rejects; the stream is closed when it returns. */
export async function serveStream(
  runtime: ContainerRuntime,
  find: Find,
  open: PodStreamOpen,
  stream: BusStream,
  faults?: ActiveFaults,
): Promise<void> {
  try {
    const actor = find(open);
    if (!actor || (open.uid && actor.uid !== open.uid))
      throw new NotFoundError({ group: '', resource: 'pods', name: open.pod });
    await serve(runtime, actor, open, stream, faults);
    stream.close();
  } catch (error) {
    stream.close(toStatusError(error as Error));
  }
}

function toStatusError(error: Error): Error {
  if (error instanceof StatusError) return error;
  if (error instanceof RuntimeError && error.kind === 'not-found') return new BadRequestError(error.message);
  return new InternalError(error.message);
}

async function serve(
  runtime: ContainerRuntime,
  actor: PodWorker,
  open: PodStreamOpen,
  stream: BusStream,
  faults: ActiveFaults | undefined,
): Promise<void> {
  if (open.kind === 'portForward') {
    const { sandbox } = actor;
    if (!sandbox?.running)
      throw new BadRequestError(
        `unable to forward port because pod is not running. Current status=${actor.status().phase}`,
      );
    return faults?.portForward(actor, open.port, stream) ?? runtime.portForward(sandbox.id, open.port, stream);
  }
  if (open.kind === 'logs') return runtime.logs(idForLogs(actor, open), open.options, stream);
  const held = open.kind === 'attach' ? findHeld(actor.uid, open.container) : undefined;
  const id = held?.id ?? runningId(actor, open.container);
  if (open.kind === 'attach') {
    await runtime.attach(id, { ...open, onAttached: held?.release }, stream);
    return writeStatus(stream, 0);
  }
  // The command would hang, block the container's logs in Docker, and still run after the thaw.
  if (faults?.isFrozen(id))
    throw new BadRequestError(`cannot exec into pod ${open.pod}: a chaos fault has frozen it; retry when that ends`);
  const settings = open.allowsSettings ? readExecSettings(open.command) : undefined;
  await writeStatus(
    stream,
    await runtime.exec(id, { ...open, command: settings?.command ?? open.command, settings }, stream),
  );
}

function checkName(actor: PodWorker, name: string): void {
  if (containerNamed(actor.pod, name)) return;
  const all = namesOfContainers(actor.pod).join(' ');
  if (name) throw new BadRequestError(`container ${name} is not valid for pod ${actor.pod.metadata.name}`);
  throw new BadRequestError(
    `a container name must be specified for pod ${actor.pod.metadata.name}, choose one of: [${all}]`,
  );
}

function idForLogs(actor: PodWorker, open: PodStreamOpen & { kind: 'logs' }): string {
  const { container: name, options } = open;
  checkName(actor, name);
  const where = `container "${name}" in pod "${open.pod}"`;
  const known = actor.container(name);
  if (options.previous) {
    // For a container that is waiting to restart, the previous logs are those of the instance that just exited.
    const waiting = known?.current.state === 'exited' && actor.waitingReason(name) !== undefined;
    const previous = waiting ? known.current : known?.previous;
    if (!previous) throw new BadRequestError(`previous terminated ${where} not found`);
    return previous.id;
  }
  if (known) return known.current.id;
  const ended = findTerminatedStatus(actor.status(), name);
  if (ended)
    throw new BadRequestError(`unable to retrieve container logs for ${ended.containerID}: the container was removed`);
  const reason =
    actor.waitingReason(name) ?? (actor.pod.spec.initContainers?.length ? 'PodInitializing' : 'ContainerCreating');
  if (reason === 'ErrImagePull') throw new BadRequestError(`${where} is waiting to start: image can't be pulled`);
  if (reason === 'ImagePullBackOff')
    throw new BadRequestError(`${where} is waiting to start: trying and failing to pull image`);
  throw new BadRequestError(`${where} is waiting to start: ${reason}`);
}

function runningId(actor: PodWorker, name: string): string {
  checkName(actor, name);
  const known = actor.container(name);
  if (known?.current.state === 'running') return known.current.id;
  const phase = known && actor.status().phase;
  if (phase === 'Succeeded' || phase === 'Failed')
    throw new BadRequestError(`cannot exec into a container in a completed pod; current phase is ${phase}`);
  if (known) throw new BadRequestError(`unable to upgrade connection: container not found ("${name}")`);
  throw new BadRequestError(`container ${name} is not created or running`);
}

/** Writes the final Status of exec or attach to the error channel. */
async function writeStatus(stream: BusStream, exitCode: number): Promise<void> {
  const status: Status =
    exitCode === 0
      ? { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success' }
      : {
          kind: 'Status',
          apiVersion: 'v1',
          metadata: {},
          status: 'Failure',
          message: `command terminated with non-zero exit code: exit status ${exitCode}`,
          reason: 'NonZeroExitCode',
          details: { causes: [{ reason: 'ExitCode', message: String(exitCode) }] },
        };
  await stream.write(streamChannel.error, Buffer.from(JSON.stringify(status)));
}
