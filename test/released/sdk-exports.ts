/** What the packaged `troupe/sdk` exports: `value operator function`, `value s.string function`, `type Context`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../harness/source-rules.js';

const directory = path.join(root, 'build', 'sdk-package');

export async function sdkExports(): Promise<string[]> {
  const sdk: Record<string, object> = await import(path.join(directory, 'sdk.js'));
  const values = (of: object, prefix = '') =>
    Object.entries(of).map(([name, value]) => `value ${prefix}${name} ${typeof value}`);
  const types = typesIn(path.join(directory, 'types', 'sdk', 'index.d.ts'));
  return [...values(sdk), ...values(sdk['s']!, 's.'), ...types.map((name) => `type ${name}`)];
}

function typesIn(file: string): string[] {
  const text = readFileSync(file, 'utf8');
  const all = (pattern: RegExp) => Array.from(text.matchAll(pattern), ([, found]) => found!);
  return [
    ...all(/^export (?:type|interface) (\w+)/gm),
    ...all(/[{,] type (?:\w+ as )?(\w+)/g),
    ...all(/^export type \{ (.*) \}/gm).flatMap((list) => list.replaceAll(/\w+ as /g, '').split(', ')),
    ...all(/^export \* from '(.*)\.js'/gm).flatMap((name) => typesIn(path.resolve(file, '..', `${name}.d.ts`))),
  ];
}
