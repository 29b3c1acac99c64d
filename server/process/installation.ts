/** Detects whether Troupe runs from a checkout, through npm scripts, or from a package without sources. */
import { existsSync } from 'node:fs';
import path from 'node:path';

/** This file is compiled into build/server/process, and bundled into build/bundle. */
const isBundled = path.basename(import.meta.dirname) === 'bundle';
const folder = path.resolve(import.meta.dirname, isBundled ? '../..' : '../../..');

export const isCheckout = existsSync(path.join(folder, 'cli', 'bootstrap.cjs'));

const examples = path.join('deploy', 'examples');

/** Returns the absolute path of a bundled example, such as `hello.yaml`. */
export function exampleFile(name: string): string {
  return path.join(folder, examples, name);
}

/** Returns an example's path for help texts: relative in a checkout, where npm runs commands from the root. */
export function shownExample(name: string): string {
  return isCheckout ? path.join(examples, name) : exampleFile(name);
}
