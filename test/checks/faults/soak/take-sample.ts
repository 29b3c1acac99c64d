/** Measures a cluster between two rounds. */
import { readdirSync, readFileSync } from 'node:fs';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import type { HostsSnapshot } from '../../../../schemas/chaos/actors-api.js';
import type { Event } from '../../../../schemas/meta/object.js';
import { waitFor } from '../../../harness/deadlines.js';

/** By name. Each has loaded heap-probe.ts. */
export type Processes = Readonly<Record<string, { readonly pid: number; readonly output: string }>>;

/** An hour, and time for the next scan. */
const EVENT_AGE_MAX_MS = 65 * 60_000;
/** Time for the watchdog's thread to start. */
const THREAD_START_MS = 3_000;
const DESCRIPTOR_SECONDS = 10;
const megabytesOf = (bytes: number): number => Math.round(bytes / 1e5) / 10;

/** `figures` must stay flat. `text` also has RSS, which includes garbage, and Events, which accumulate for an hour. */
export async function takeSample(client: ClusterClient, processes: Processes) {
  // This comes first, to wake the watchdog of `up`. Its thread has five descriptors, and ends after an idle minute.
  const types = (await client.get<HostsSnapshot>('/troupe/v1/hosts')).reports.flatMap((report) => report.types);
  await pause(THREAD_START_MS);
  const lowest = await Promise.all(Object.values(processes).map(({ pid }) => countLastingDescriptors(pid)));
  const figures: Record<string, number> = {};
  const parts: string[] = [];
  for (const [index, [name, server]] of Object.entries(processes).entries()) {
    const status = readFileSync(`/proc/${server.pid}/status`, 'utf8');
    const [rss, anonymous] = [/VmRSS:\s+(\d+)/, /RssAnon:\s+(\d+)/].map((field) =>
      megabytesOf(1_024 * Number(field.exec(status)![1])),
    );
    const [buffers, code, retained] = (await measureRetained(server)).map(megabytesOf) as [number, number, number];
    const descriptors = lowest[index]!;
    figures[`retained MB of ${name}`] = retained;
    figures[`descriptors of ${name}`] = descriptors;
    const kept = `${retained} MB (${buffers} of buffers, ${code} of code)`;
    parts.push(`${name} retains ${kept}, RSS ${rss} MB (${anonymous} anonymous), ${descriptors} descriptors`);
  }
  const count = (some: typeof types) =>
    some.flatMap(({ shards }) => shards).reduce((sum, shard) => sum + shard.actors, 0);
  const events = count(types.filter(({ type }) => type === 'events'));
  const links = count(types.filter(({ type }) => type === 'node-link'));
  const [actors, series] = [count(types) - events, await countSeries(client)];
  const text = [`${actors} actors (${links} node links), ${events} Events, ${series} series`, ...parts].join('; ');
  return { figures: { ...figures, actors, series }, text };
}

/** The lowest of several counts. A leak raises all of them, and a burst of short connections does not. */
async function countLastingDescriptors(pid: number): Promise<number> {
  const counts: number[] = [];
  while (counts.push(readdirSync(`/proc/${pid}/fd`).length) <= DESCRIPTOR_SECONDS) await pause(1_000);
  return Math.min(...counts);
}

/** Returns the bytes of buffers, of code, and of all. */
async function measureRetained(server: Processes[string]): Promise<number[]> {
  const from = server.output.length;
  const find = () => /buffer bytes: (\d+), code bytes: (\d+), retained bytes: (\d+)\n/.exec(server.output.slice(from));
  process.kill(server.pid, 'SIGUSR2');
  await waitFor(find, 'the size of the heap');
  return find()!.slice(1).map(Number);
}

async function countSeries(client: ClusterClient): Promise<number> {
  let count = 0;
  for (const { labels } of await client.get<{ labels: Record<string, string> }[]>('/metrics/targets')) {
    const page = await readText(await client.open('GET', labels['__metrics_path__']!, { accept: '*/*' }));
    count += page.match(/^\w/gm)?.length ?? 0;
  }
  return count;
}

export async function assertEventsExpire(client: ClusterClient): Promise<void> {
  for (const { metadata, lastTimestamp, series } of (await client.get<{ items: Event[] }>('/api/v1/events')).items) {
    const seen = String(series?.lastObservedTime ?? lastTimestamp ?? metadata.creationTimestamp);
    if (Date.now() - Date.parse(seen) > EVENT_AGE_MAX_MS)
      throw new Error(`the Event ${metadata.name} of ${seen} has not expired`);
  }
}
