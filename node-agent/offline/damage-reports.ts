/** Reports damaged state files in the log and as Events of the Node. The files are read before the agent exists. */
import type { Logger } from '../../runtime/process/logger.js';
import type { ReportDamage } from './checkpoint-file.js';

interface EventRecorder {
  recordEvent(type: 'Warning', reason: string, message: string): void;
}

export class DamageReports {
  readonly #waiting: string[] = [];
  #recorder: EventRecorder | undefined;

  constructor(private readonly logger: Logger) {}

  readonly report: ReportDamage = (file, cause) => {
    const effect = 'whatever needs it waits until the control plane sends it again';
    this.logger.warn({ file, error: cause }, `failed to read a cache file; ${effect}`);
    this.#waiting.push(`Failed to read ${file} (${cause}); ${effect}. Check the node's disk.`);
    if (this.#recorder) this.sendTo(this.#recorder);
  };

  sendTo(recorder: EventRecorder): void {
    this.#recorder = recorder;
    for (const message of this.#waiting.splice(0)) recorder.recordEvent('Warning', 'CacheDamaged', message);
  }
}
