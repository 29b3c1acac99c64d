/** How backups name and compare host paths. Pure, and shared with the dashboard. */
import { fnv1a } from '../stacks/stack-labels.js';

/** The kernel's and the node's own files, which every machine creates for itself. */
const OF_MACHINE =
  /^\/(dev|proc|sys|(var\/)?run|(usr\/)?lib\/modules|usr\/share\/zoneinfo|etc\/(localtime|timezone|machine-id|ssl\/certs|cni)|opt\/cni|var\/lib\/(kubelet|cni))(\/|$)/;
const SLUG_LENGTH_MAX = 40;

export const isOfMachine = (path: string): boolean => OF_MACHINE.test(path);

/** Without empty parts and dots. Validation refuses `..` in a host path. */
export function normalizePath(path: string): string {
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  return `/${parts.join('/')}`;
}

/** Whether `path` is `directory` or below it. Both must be normalized. */
export const isWithin = (directory: string, path: string): boolean =>
  directory === '/' || `${path}/`.startsWith(`${directory}/`);

export const overlaps = (a: string, b: string): boolean => isWithin(a, b) || isWithin(b, a);

/** The name of the path's VolumeBackup. It is stored, so it must not change. */
export function recordNameOf(path: string): string {
  const words = path.toLowerCase().match(/[a-z0-9]+/g) ?? ['x'];
  const slug = words.slice(-2).join('-').slice(-SLUG_LENGTH_MAX).replace(/^-/, '');
  return `host-path.${slug}.${fnv1a(path).toString(16).padStart(8, '0')}`;
}

/** No claim with such a name is backed up or restored, so that nobody reads a host path through a claim. */
export const isHostPathRecord = (name: string): boolean => /^host-path\.[a-z0-9-]+\.[0-9a-f]{8}$/.test(name);

/** Takes the place of a claim's UID. The same path on another node is other data, and expires none of these snapshots. */
export const hostPathUidOf = (path: string, node: string): string => `${recordNameOf(path)}.${node}`;
