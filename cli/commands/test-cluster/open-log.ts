/** The log of a test cluster. */
import { appendFileSync } from 'node:fs';
import path from 'node:path';
import type { Logger } from '../../../runtime/process/logger.js';
import { fileLogger } from '../../../server/process/file-logger.js';

/** Throws a one-line Error if `logFile` cannot be written. */
export const openLog = (dataDirectory: string, logFile: string | undefined): Logger =>
  fileLogger(logFile ? createLogFile(logFile) : path.join(dataDirectory, 'troupe.log'));

/** The logger drops the lines that it cannot write. */
function createLogFile(file: string): string {
  try {
    appendFileSync(file, '');
    return file;
  } catch (error) {
    throw new Error(`--log-file: ${(error as Error).message}`, { cause: error });
  }
}
