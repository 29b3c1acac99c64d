/** A machine's programs and package manager, in memory. */
import type { DependencyName, PackageTool } from '../../../../server/dependencies/dependency-table.js';
import type { DependencyState } from '../../../../server/dependencies/inspect-dependency.js';
import type { PackageManager } from '../../../../server/dependencies/package-manager.js';
import type { Software } from '../../../../server/dependencies/plan-dependencies.js';

export const usable: DependencyState = { kind: 'usable', path: '/usr/bin/program' };

export const softwareWith = (
  states: Partial<Record<DependencyName, DependencyState>>,
  manager?: PackageManager,
): Software => ({ manager, inspect: (name) => states[name] ?? { kind: 'missing' } });

/** It refuses to install. */
export const packageManagerWith = (tool: PackageTool, versions: Readonly<Record<string, string>>): PackageManager => ({
  tool,
  candidates: async (names) => new Map(Object.entries(versions).filter(([name]) => names.includes(name))),
  refresh: async () => {},
  findConflict: async () => undefined,
  install: () => Promise.reject(new Error('nothing may be installed')),
});
