/** The audit backend that writes to a log file. */
import path from 'node:path';
import { lossEvent } from '../../gateway/audit/audit-event.js';
import type { AuditSink } from '../../gateway/audit/audited-request.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { AuditFlags } from './audit-flags.js';
import type { AuditLosses } from './audit-losses.js';
import { RotatingFile } from '../process/rotating-file.js';
import { printableText } from '../../schemas/text/printable.js';

const MEGABYTE = 1024 * 1024;

/** Throws if the file is not writable. */
export async function openAuditLog(
  flags: AuditFlags,
  { clock, random, dataDirectory, cleanups }: ProcessContext,
  losses: AuditLosses,
): Promise<AuditSink> {
  const { auditLogPath = path.join(dataDirectory, 'audit.log') } = flags;
  const { auditLogMaxsize = 100, auditLogMaxbackup = 100, auditLogMaxage = 366 } = flags;
  const limits = { bytesMax: auditLogMaxsize * MEGABYTE, oldFilesMax: auditLogMaxbackup, daysMax: auditLogMaxage };
  const log = new RotatingFile(auditLogPath, limits, {
    clock,
    lossLine: (lines) => lossEvent(lines, random.uuid(), clock.now()),
    lost: losses.reporterFor('log', auditLogPath),
  });
  await log.open().catch((error: Error) => {
    throw new Error(`--audit-log-path ${auditLogPath}: ${error.message}`);
  });
  cleanups.push(() => log.close());
  return { write: (line) => log.write(printableText(line)) };
}
