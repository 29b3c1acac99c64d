/** Finds the command of the method `Command`, and the container that runs it. Pure. */
import type { PodWorker } from '../../../node-agent/pod/pod-worker.js';
import { BACKUP_COMMAND, BACKUP_CONTAINER } from '../../../schemas/backups/volume-backup.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';
import { volumeNamesOf } from './pause-pods.js';

export interface DumpCommand {
  /** `NAMESPACE/NAME`. */
  readonly pod: string;
  readonly containerId: string;
  readonly command: readonly string[];
}

/** Throws one line if no pod can run it. */
export function findDumpCommand(pods: Iterable<PodWorker>, volume: VolumeDirectory): DumpCommand {
  let problem = `no running pod that mounts claim ${volume.claim} has the annotation ${BACKUP_COMMAND}`;
  for (const worker of pods) {
    const { metadata, spec } = worker.pod;
    const [names, text] = [volumeNamesOf(worker, volume), metadata.annotations?.[BACKUP_COMMAND]];
    if (names.length === 0 || !text || worker.terminating) continue;
    const mounting = [...spec.containers, ...(spec.initContainers ?? [])].find(({ volumeMounts }) =>
      volumeMounts?.some((mount) => names.includes(mount.name)),
    );
    const name = metadata.annotations?.[BACKUP_CONTAINER] ?? mounting?.name ?? '';
    const container = worker.container(name)?.current;
    if (container?.state === 'running')
      return { pod: worker.key, containerId: container.id, command: parseCommand(text, worker.key) };
    problem = `pod ${worker.key} has no running container ${JSON.stringify(name)}`;
  }
  throw new Error(`failed to run the backup command: ${problem}`);
}

function parseCommand(text: string, pod: string): readonly string[] {
  let words: unknown;
  try {
    words = JSON.parse(text);
  } catch {
    // A shell command can start with a bracket too.
  }
  if (!Array.isArray(words)) return ['sh', '-c', text];
  if (words.length > 0 && words.every((word) => typeof word === 'string')) return words;
  throw new Error(`the annotation ${BACKUP_COMMAND} of pod ${pod} must be a shell command or a JSON array of strings`);
}
