/** Orders the services by `depends_on`. */
import type { Project } from '../project.js';
import type { ServiceDependency } from './conversion.js';
import type { Notices } from './notices.js';
import { isGlobal, replicasOf } from './run-mode.js';
import { entryOf, sortedEntries } from './scope.js';

/** As in Compose, nothing waits for a service that is disabled or has no replicas. */
export function dependenciesOf(project: Project, name: string): ServiceDependency[] {
  return sortedEntries(project.services[name]!.depends_on).flatMap(([service, { condition, required, restart }]) => {
    const target = entryOf(project.services, service);
    const runs = target && (isGlobal(target) || replicasOf(target) > 0);
    return runs ? { service, condition, required, restart: restart ?? false } : [];
  });
}

/** Returns all services, each after its dependencies and otherwise by name. */
export function startOrder(project: Project, notices: Notices): string[] {
  const ordered = new Set<string>();
  let waiting = sortedEntries(project.services).map(([name]) => ({ name, needs: dependenciesOf(project, name) }));
  while (waiting.length > 0) {
    const ready = waiting.filter(({ needs }) => needs.every(({ service }) => ordered.has(service)));
    if (ready.length === 0) {
      const names = waiting.map(({ name }) => name);
      notices.refuse('dependency-cycle', ['services', names[0]!, 'depends_on'], names.join(', '));
      return [...ordered, ...names];
    }
    for (const { name } of ready) ordered.add(name);
    waiting = waiting.filter(({ name }) => !ordered.has(name));
  }
  return [...ordered];
}
