/**
 * The page's inline script, which loads all others. Chrome fails pending requests whenever a container starts on the
 * same machine, and remembers a failed import. So each file is first fetched into the browser's cache, with retries.
 */

/** From the bundler: the entry point first, then its imports and styles. */
declare const FIRST_LOAD: readonly string[];
/** From the bundler: the further files that each lazy chunk imports. */
declare const IMPORTS: Readonly<Record<string, readonly string[]>>;

const RETRY_DELAYS_MS = [50, 100, 200, 400, 800, 1_600, 3_200];

async function retry(attempt: () => Promise<unknown>): Promise<unknown> {
  for (const delayMs of RETRY_DELAYS_MS) {
    try {
      return await attempt();
    } catch {
      await new Promise((resolve) => setTimeout(resolve, delayMs));
    }
  }
  return attempt();
}

const addStyles = (href: string): Promise<unknown> =>
  new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href, onload, onerror }));
  });

async function load(paths: readonly string[]): Promise<unknown> {
  const get = async (path: string) => (path.endsWith('.css') ? addStyles(path) : (await fetch(path)).arrayBuffer());
  await Promise.all(paths.map((path) => retry(() => get(path))));
  return import(paths[0]!);
}

const directory = FIRST_LOAD[0]!.slice(0, FIRST_LOAD[0]!.lastIndexOf('/') + 1);

// The bundler turns each `import()` into a call of this.
Object.assign(globalThis, {
  importChunk: (name: string) => load([name, ...(IMPORTS[name] ?? [])].map((file) => directory + file)),
});

load(FIRST_LOAD).catch((error: unknown) => {
  document.getElementById('root')!.textContent = 'The dashboard could not be loaded. Reload the page to try again.';
  reportError(error);
});
