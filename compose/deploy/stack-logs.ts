/** `stack logs`: reads the logs of a stack's pods, and follows them across restarts and deployments. */
import type { Readable } from 'node:stream';
import { responseTimeMs } from '../../client/response-time.js';
import { hasCode } from '../../client/server-error.js';
import { FOLLOW_OUTAGE_MS_MAX, LogPosition } from '../../schemas/logs/log-position.js';
import { formatTime } from '../../schemas/meta/time.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { StackApi } from './stack-api.js';
import type { Reporter } from './stack-error.js';
import { selectorOf, serviceOf } from './stack-objects.js';
import { WatchedObjects } from './watched-objects.js';

export interface LogOptions {
  /** All services if empty. */
  readonly services: readonly string[];
  readonly follow: boolean;
  readonly tail: number | undefined;
  readonly sinceSeconds: number | undefined;
}

export interface LogLine {
  readonly pod: Pod;
  /** RFC 3339. */
  readonly time: string;
  readonly text: string;
}

export interface LogOutput extends Pick<Reporter, 'warn'> {
  /** Reading pauses until the result resolves. */
  write(line: LogLine): Promise<unknown> | undefined;
}

/** Each followed container needs a connection. */
const STREAMS_MAX = 200;
/** A longer line is split. */
const LINE_LENGTH_MAX = 1_024 * 1_024;
const RETRY_MS = 1_000;

const containerOf = ({ status }: Pod) => status?.containerStatuses?.[0];

/** Resolves with whether all logs could be read. With `follow`, it never resolves. */
export async function readLogs(api: StackApi, stack: string, options: LogOptions, output: LogOutput): Promise<boolean> {
  const { services, follow, tail, sinceSeconds } = options;
  const limits = { tailLines: tail?.toString(), sinceSeconds: sinceSeconds?.toString() };
  const hasLog = (pod: Pod) =>
    containerOf(pod)?.containerID !== undefined && (services.length === 0 || services.includes(serviceOf(pod) ?? ''));
  if (follow) return followLogs(api, stack, hasLog, limits, output);
  let isComplete = true;
  for (const pod of ((await api.list('Pod', selectorOf(stack))).items as Pod[]).filter(hasLog)) {
    try {
      for await (const line of linesOf(api, pod, limits)) await output.write(line);
    } catch (error) {
      output.warn(`cannot read the log of pod ${pod.metadata.name}: ${(error as Error).message}`);
      isComplete = false;
    }
  }
  return isComplete;
}

interface Followed {
  readonly position: LogPosition;
  /** When the log was first opened. Without a line since, `--tail` must not apply again. */
  openedTime?: string;
  /** The container whose log was opened last. */
  opened?: string;
  /** The container whose log was read to its end. */
  finished?: string;
  notBeforeMs: number;
  hasWarned?: boolean;
}

async function followLogs(
  api: StackApi,
  stack: string,
  hasLog: (pod: Pod) => boolean,
  limits: Readonly<Record<string, string | undefined>>,
  output: LogOutput,
): Promise<never> {
  using watched = new WatchedObjects(api, FOLLOW_OUTAGE_MS_MAX);
  await watched.watch('Pod', selectorOf(stack));
  const existing = new Set(watched.list('Pod').map(({ metadata }) => metadata.uid));
  let followed = new Map<string, Followed>();
  const follow = async (pod: Pod, entry: Followed) => {
    const { containerID, state } = containerOf(pod)!;
    const isFirst = entry.notBeforeMs === 0 && existing.has(pod.metadata.uid);
    const read = async (query: Readonly<Record<string, string>>, onOpen?: (timeMs: number) => void) => {
      const after = entry.position.time || entry.openedTime;
      const start = after ? { sinceTime: `${after.slice(0, 19)}Z` } : existing.has(pod.metadata.uid) ? limits : {};
      entry.position.rewind();
      for await (const line of linesOf(api, pod, { ...start, ...query }, onOpen))
        if (entry.position.advance(line.time)) await output.write(line);
    };
    entry.notBeforeMs = Number.POSITIVE_INFINITY;
    try {
      // A container that exited during an outage has been replaced before its last lines were read. The pod's status
      // may not show that yet.
      if (entry.opened !== undefined && entry.opened !== entry.finished)
        await read({ previous: 'true' }).catch((error: unknown) => {
          if (!hasCode(error, 400, 404)) throw error;
        });
      await read({ follow: 'true' }, (timeMs) => {
        entry.openedTime ??= formatTime(timeMs);
        entry.opened = containerID;
      });
      if (!state?.running) entry.finished = containerID;
    } catch (error) {
      if (!entry.hasWarned && ((isFirst && !entry.opened) || hasCode(error, 403)))
        output.warn(`cannot read the log of pod ${pod.metadata.name}: ${(error as Error).message}`);
      entry.hasWarned = true;
    }
    entry.notBeforeMs = performance.now() + RETRY_MS;
  };
  for (; ; await watched.changed(RETRY_MS)) {
    const pods = watched.list<Pod>('Pod').filter(hasLog);
    if (pods.length > STREAMS_MAX) throw new Error(`cannot follow more than ${STREAMS_MAX} pods: name some services`);
    followed = new Map(
      pods.map(({ metadata: { uid } }) => [uid, followed.get(uid) ?? { notBeforeMs: 0, position: new LogPosition() }]),
    );
    for (const pod of pods) {
      const entry = followed.get(pod.metadata.uid)!;
      if (entry.finished !== containerOf(pod)!.containerID && entry.notBeforeMs <= performance.now())
        void follow(pod, entry);
    }
  }
}

async function* linesOf(
  api: StackApi,
  pod: Pod,
  query: Readonly<Record<string, string | undefined>>,
  onOpen?: (timeMs: number) => void,
): AsyncGenerator<LogLine> {
  const call = { query: { ...query, container: pod.spec.containers[0]!.name, timestamps: 'true' }, accept: '*/*' };
  let time = '';
  const response = await api.client.open('GET', `${api.pathOf('Pod', pod.metadata.name)}/log`, call);
  onOpen?.(responseTimeMs(response));
  for await (const line of splitLines(response)) {
    const [prefix = '', stamp = time] = /^(\d{4}-\d\d-\d\dT\S+) /.exec(line) ?? [];
    time = stamp;
    yield { pod, time, text: line.slice(prefix.length) };
  }
}

async function* splitLines(stream: Readable): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of stream.setEncoding('utf8')) {
    const lines = (rest + (chunk as string)).split('\n');
    rest = lines.at(-1)!.length > LINE_LENGTH_MAX ? '' : lines.pop()!;
    yield* lines;
  }
  if (rest !== '') yield rest;
}
