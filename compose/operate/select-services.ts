/** Narrows a deployment to some services, and overrides their replicas. Pure. */
import { isGlobal } from '../convert/run-mode.js';
import type { Plan } from '../deploy/plan.js';
import { mountedIds } from '../deploy/plan.js';
import type { Step } from '../deploy/plan-step.js';
import { idOf, serviceOf } from '../deploy/stack-objects.js';
import type { LoadedProject, Project } from '../project.js';

export function withDependencies(project: Project, services: readonly string[]): string[] {
  const names = new Set(services);
  for (const name of names)
    for (const needed of Object.keys(project.services[name]?.depends_on ?? {})) names.add(needed);
  return [...names];
}

/**
 * The whole file is planned first, because a service's objects depend on its neighbors. `mounting` are the services
 * whose volumes, secrets and configs are needed.
 */
export function narrowPlan(plan: Plan, names: readonly string[], mounting = names): Plan {
  const mounted = plan.services.flatMap(({ name, workload }) => (mounting.includes(name) ? mountedIds(workload) : []));
  const isNeeded = ({ object }: Step) => {
    const service = serviceOf(object);
    if (service !== undefined) return names.includes(service);
    return object.kind === 'NetworkPolicy' || mounted.includes(idOf(object));
  };
  return {
    ...plan,
    shared: plan.shared.filter(isNeeded),
    services: plan.services
      .filter(({ name }) => names.includes(name))
      .map((one) => ({ ...one, dependsOn: one.dependsOn.filter(({ service }) => names.includes(service)) })),
    pruned: plan.pruned.filter((object) => names.includes(serviceOf(object) ?? '')),
  };
}

/** The services must exist. */
export function withScale(loaded: LoadedProject, replicas: ReadonlyMap<string, number>): LoadedProject {
  const services = { ...loaded.project.services };
  for (const [name, scale] of replicas) {
    const service = services[name]!;
    if (isGlobal(service)) throw new Error(`cannot scale service ${name}, which runs once on each node`);
    if (service.container_name && scale > 1) throw new Error(`cannot scale service ${name}: remove its container_name`);
    services[name] = { ...service, scale };
  }
  return { ...loaded, project: { ...loaded.project, services } };
}
