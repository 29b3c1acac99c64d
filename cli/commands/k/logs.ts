/** `logs`: prints the logs of one pod, of one pod of a workload, or of all pods that match a selector. */
import { pipeline } from 'node:stream/promises';
import { parseDurationFlag } from '../../flags/duration-flag.js';
import { chooseContainer, choosePod, podsOf } from './pod-choice.js';
import type { ApiObject, Session } from '../../../client/session.js';
import { stderr } from '../../../server/process/terminal.js';

export interface LogsOptions {
  readonly container?: string;
  readonly follow?: boolean;
  readonly previous?: boolean;
  readonly timestamps?: boolean;
  readonly tail?: number;
  readonly since?: string;
  readonly selector?: string;
}

export async function logs(session: Session, arg: string | undefined, options: LogsOptions): Promise<number> {
  if (!arg === !options.selector) throw new Error('error: specify one pod, or select pods with -l');
  const onChoice = (choice: string) => void stderr.write(choice);
  const pods = arg ? [await choosePod(session, arg, onChoice)] : await podsOf(session, options.selector!);
  if (options.follow) await Promise.all(pods.map((pod) => print(session, pod, options)));
  else for (const pod of pods) await print(session, pod, options);
  return 0;
}

async function print(session: Session, pod: ApiObject, options: LogsOptions): Promise<void> {
  const query = {
    container: chooseContainer(pod, options.container),
    follow: options.follow ? 'true' : undefined,
    previous: options.previous ? 'true' : undefined,
    timestamps: options.timestamps ? 'true' : undefined,
    tailLines: options.tail === undefined || options.tail < 0 ? undefined : String(options.tail),
    sinceSeconds: options.since === undefined ? undefined : wholeSeconds(options.since),
  };
  const where = session.at(session.types.named('pods'), pod.metadata.name);
  const answer = await session.client.open('GET', `${where}/log`, { query, accept: '*/*' });
  await pipeline(answer, process.stdout, { end: false });
}

/** Parses seconds (`90`) or a kubectl duration (`10m`), rounded up to whole seconds. */
function wholeSeconds(text: string): string {
  const ms = parseDurationFlag(text, { minMs: 0, acceptsSeconds: true });
  if (ms === undefined) throw new Error(`error: --since must be a duration such as 30s or 5m, not "${text}"`);
  return String(Math.ceil(ms / 1_000));
}
