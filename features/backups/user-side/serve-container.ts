/** In `troupe up`: answers the node's container. The code of backups is loaded by its first request. */
import type { BackupJob } from '../../../schemas/messages/backup-jobs.js';
import type { ContainerNodeContext } from '../../feature.js';
import { CALLS, type ResticRequest, TARGET_STREAM, type TargetAddress } from '../container/messages.js';
import type { UserSide } from './user-side.js';

export function serveContainer(context: ContainerNodeContext): void {
  const { link, streams, random } = context;
  let loaded: Promise<UserSide> | undefined;
  const load = () => (loaded ??= import('./user-side.js').then(({ UserSide }) => new UserSide(context)));
  link.handle(CALLS.pollJob, async (job: BackupJob) => (await load()).jobs.poll(job));
  link.handle(CALLS.cancelJob, async (id: string) => (await load()).jobs.cancel(id));
  link.handle(CALLS.checkDirectory, async (target: string) => (await load()).checkDirectory(target));
  link.handle(CALLS.removeUnusedKeys, async (address: TargetAddress) => (await load()).removeUnusedKeys(address));
  link.handle(CALLS.getRestic, async (request: ResticRequest) => (await load()).getRestic(request));
  link.handle(CALLS.getCertificates, async () => (await load()).getCertificates());
  streams.handle(TARGET_STREAM, async (address: TargetAddress) => (await load()).openTargetStream(address, random));
  void link.closed.then(async () => (await loaded)?.jobs.stop()).catch(() => {});
}
