/** Handles the requests that hosts send to the agent. */
import type { Ask } from '../../bus/bus.js';
import { BadRequestError, ServiceUnavailableError } from '../../schemas/errors.js';
import type { PodMetricRequest, RequestRateRequest } from '../../schemas/messages/custom-metrics.js';
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { DeletedClaim } from '../../schemas/messages/deleted-volumes.js';
import type { NodeClaims } from '../claims/node-claims.js';
import type { PodVolumes } from '../volumes/pod-volumes.js';
import { trashWith } from '../volumes/trash-queries.js';
import type { DesiredState } from './desired-state.js';
import type { LazyCustomMetrics } from './lazy-custom-metrics.js';
import type { NodeStreams } from './node-streams.js';
import { createClaimDirectory } from '../pod/inherited-volumes.js';
import type { BackupJob } from '../../schemas/messages/backup-jobs.js';
import type { AgentRestarts } from '../../schemas/messages/agent-actor.js';
import type { AgentBackups } from './agent-features.js';

interface RequestHandlers {
  readonly desired: DesiredState;
  readonly volumes: PodVolumes;
  readonly streams: Pick<NodeStreams, 'usage'>;
  readonly metrics: LazyCustomMetrics;
  readonly claims: Pick<NodeClaims, 'report'>;
  readonly backups?: (() => AgentBackups) | undefined;
  readonly kill: () => AgentRestarts;
}

/**
 * Throws BadRequestError for an unknown method, and ServiceUnavailableError with the cause if the operation fails on
 * the node.
 */
export async function handleNodeRequest({ method, message }: Ask, answerers: RequestHandlers): Promise<unknown> {
  const { desired, volumes, streams, metrics, claims, backups, kill } = answerers;
  if (backups && method === 'backupJob') return backups().poll(message as BackupJob);
  if (backups && method === 'cancelBackupJob') return backups().cancel((message as BackupJob).id);
  switch (method) {
    case 'ping':
      return { storeGeneration: desired.storeGeneration, revision: desired.revision };
    case 'killActor':
      return kill();
    case 'makeFolder':
      return createClaimDirectory(volumes, message as VolumeDirectory, desired.pods).catch(throwUnavailable);
    case 'removeFolder':
    case 'trashFolder':
      return deleteDirectory(volumes, message as DeletedClaim).catch(throwUnavailable);
    case 'undeleteFolder':
      return trashWith(volumes, message as DeletedClaim)
        .then((trash) => trash.undelete(message as DeletedClaim))
        .catch(throwUnavailable);
    case 'preparedClaims':
      return claims.report();
    case 'usage':
      return streams.usage().catch(throwUnavailable);
    case 'podMetric':
      return (await metrics.load()).podMetric(message as PodMetricRequest);
    case 'requestRate':
      return (await metrics.load()).requestRate(message as RequestRateRequest);
    default:
      throw new BadRequestError(`the node agent does not support the request ${method}`);
  }
}

async function deleteDirectory(volumes: PodVolumes, claim: DeletedClaim & { isPermanent?: boolean }): Promise<void> {
  if (claim.isPermanent || !volumes.trash) await volumes.removeDirectory(claim);
  else await (await volumes.trash.open()).add(claim);
}

function throwUnavailable(error: Error): never {
  throw new ServiceUnavailableError(error.message);
}
