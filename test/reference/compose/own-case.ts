/** A project written for the tests. It can be loaded from memory, or written to disk for Compose. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { LoadOptions, LoadPorts } from '../../../compose/project.js';
import { type Answer, askCompose } from '../../harness/programs/real-compose.js';

export interface OwnCase extends Partial<LoadOptions> {
  /** By path, relative to `/tests/shop`. `-` is standard input. */
  readonly tree: Readonly<Record<string, string | Uint8Array>>;
}

export type OwnCases = Readonly<Record<string, OwnCase>>;

const ROOT = '/tests';

/** A project with one service, `web`, that has an image and the given lines. */
export const web = (lines: string, more: Partial<OwnCase> = {}): OwnCase => ({
  ...more,
  tree: { 'compose.yaml': `services:\n  web:\n    image: web\n${lines.replace(/^/gm, '    ')}\n`, ...more.tree },
});

export const optionsOf = (own: OwnCase, root = ROOT): LoadOptions => ({
  ...own,
  workingDirectory: path.join(root, 'shop', own.workingDirectory ?? ''),
  environment: { HOME: '/home/user', ...own.environment },
});

export function portsOf({ tree }: OwnCase): LoadPorts {
  const files = new Map(
    Object.entries(tree).map(([name, content]) => [name === '-' ? name : path.join(ROOT, 'shop', name), content]),
  );
  const isDirectory = (name: string) => [...files.keys()].some((file) => file.startsWith(`${name}/`));
  return {
    kindOf: async (name) => (files.has(name) ? 'file' : isDirectory(name) ? 'directory' : undefined),
    read: async (name) => Buffer.from(files.get(name)!),
  };
}

/** The answer has the paths that the project has in memory. */
export function askComposeAbout(compose: readonly [string, ...string[]], own: OwnCase): Answer {
  const root = realpathSync(mkdtempSync(path.join(tmpdir(), 'troupe-compose-')));
  try {
    const options = optionsOf(own, root);
    const { '-': input, ...files } = own.tree;
    mkdirSync(options.workingDirectory, { recursive: true });
    for (const [name, content] of Object.entries(files)) {
      const file = path.join(root, 'shop', name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, content);
    }
    return JSON.parse(JSON.stringify(askCompose(compose, options, input?.toString())).replaceAll(root, ROOT));
  } finally {
    rmSync(root, { recursive: true });
  }
}
