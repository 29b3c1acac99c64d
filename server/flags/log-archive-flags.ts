/** `--log-archive-size` and `--log-retention`, for every command that runs a node. */
import { type Command, InvalidArgumentError } from 'commander';
import { parseLongDurationMs } from '../../schemas/logs/long-duration.js';
import { isQuantity, valueOf } from '../../schemas/meta/quantity.js';

export interface LogArchiveFlags {
  readonly logArchiveSize?: string | undefined;
  readonly logRetention?: string | undefined;
}

export interface LogArchiveLimits {
  readonly budgetBytes?: number | undefined;
  readonly retentionMs?: number | undefined;
}

const BUDGET_BYTES_MIN = 16 * 1024 ** 2;
/** The index of a larger archive would take too much of the agent's memory. */
const BUDGET_BYTES_MAX = 50 * 1024 ** 3;
const RETENTION_MS_MIN = 60_000;

function checkSize(text: string): string {
  if (isQuantity(text) && valueOf(text) >= BUDGET_BYTES_MIN && valueOf(text) <= BUDGET_BYTES_MAX) return text;
  throw new InvalidArgumentError('Use a size from 16Mi to 50Gi, such as 2Gi.');
}

function checkRetention(text: string): string {
  if ((parseLongDurationMs(text) ?? 0) >= RETENTION_MS_MIN) return text;
  throw new InvalidArgumentError('Use a duration of at least 1m, such as 12h or 30d.');
}

export const withLogArchiveFlags = (command: Command): Command =>
  command
    .option(
      '--log-archive-size <size>',
      'Disk space for archived logs (default: 1Gi, or 5% of a smaller disk)',
      checkSize,
    )
    .option('--log-retention <duration>', 'How long to keep archived logs (default: 7d)', checkRetention);

export const logArchiveLimitsOf = ({ logArchiveSize, logRetention }: LogArchiveFlags): LogArchiveLimits => ({
  budgetBytes: logArchiveSize === undefined ? undefined : valueOf(logArchiveSize),
  retentionMs: logRetention === undefined ? undefined : parseLongDurationMs(logRetention),
});
