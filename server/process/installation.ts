/** Detects whether Troupe runs from a checkout, through npm scripts, or from a package without sources. */
import { existsSync } from 'node:fs';
import path from 'node:path';

/** This file is compiled into build/server/process, and bundled into build/bundle. */
const isBundled = path.basename(import.meta.dirname) === 'bundle';
export const rootDirectory = path.resolve(import.meta.dirname, isBundled ? '../..' : '../../..');

export const isCheckout = existsSync(path.join(rootDirectory, 'cli', 'bootstrap.cjs'));

/** The bundled page of the dashboard. */
export const dashboardDirectory = path.join(rootDirectory, 'build', 'dashboard');

const examples = path.join('deploy', 'examples');

/** Returns the absolute path of a bundled example, such as `hello.yaml`. */
export function exampleFile(name: string): string {
  return path.join(rootDirectory, examples, name);
}

/** Returns an example's path for help texts: relative in a checkout, where npm runs commands from the root. */
export function exampleDisplayPath(name: string): string {
  return isCheckout ? path.join(examples, name) : exampleFile(name);
}
