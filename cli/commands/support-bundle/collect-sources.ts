/** Collects all sources at once, until a deadline. One that fails or hangs does not affect the others. */
import type { Content, Source } from './source.js';

export interface Collected {
  readonly contents: Map<string, Content>;
  /** One line for each source that is missing or incomplete. */
  readonly gaps: string[];
}

/** `onProgress` receives the names of the sources that are still being collected. Never rejects. */
export async function collectSources(
  sources: readonly Source[],
  timeoutSeconds: number,
  onProgress: (pending: ReadonlySet<string>) => void,
): Promise<Collected> {
  const [contents, gaps, pending] = [new Map<string, Content>(), [] as string[], new Set<string>()];
  const [deadline, finished] = [new AbortController(), Promise.withResolvers<void>()];
  const timer = setTimeout(finished.resolve, timeoutSeconds * 1_000);
  const add = (some: readonly Source[]) => {
    for (const { name } of some) pending.add(name);
    for (const source of some) void collect(source);
  };
  async function collect(source: Source): Promise<void> {
    const note = (text: string) => void gaps.push(`${source.name}: ${text}`);
    try {
      // Each source gets its own signal, because Node warns about many listeners on one.
      const content = await source.collect({ signal: AbortSignal.any([deadline.signal]), note, add });
      if (content) contents.set(source.name, content);
    } catch (error) {
      note((error as Error).message.trim().split('\n')[0]!);
    }
    pending.delete(source.name);
    if (pending.size === 0) finished.resolve();
    else if (!deadline.signal.aborted) onProgress(pending);
  }
  add(sources);
  await finished.promise;
  clearTimeout(timer);
  const late = [...pending].map((name) => `${name}: no result within ${timeoutSeconds} s`);
  const collected = { contents: new Map(contents), gaps: [...gaps, ...late] };
  deadline.abort();
  return collected;
}
