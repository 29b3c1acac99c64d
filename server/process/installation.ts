/** What this installation is: a checkout, whose commands npm starts, or the package, which has no sources. */
import { existsSync } from 'node:fs';
import path from 'node:path';

/** This file is compiled into build/server/process, and bundled into build/bundle. */
const isBundled = path.basename(import.meta.dirname) === 'bundle';
const folder = path.resolve(import.meta.dirname, isBundled ? '../..' : '../../..');

export const isCheckout = existsSync(path.join(folder, 'cli', 'bootstrap.cjs'));

const examples = path.join('deploy', 'examples');

/** The whole path of a file that comes with Troupe, `hello.yaml`. */
export function exampleFile(name: string): string {
  return path.join(folder, examples, name);
}

/** As help texts name it: below a checkout's folder, where npm starts its commands. */
export function shownExample(name: string): string {
  return isCheckout ? path.join(examples, name) : exampleFile(name);
}
