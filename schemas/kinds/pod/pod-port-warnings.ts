/** Warnings about ports that collide within a pod, whose containers share one network. */
import type { IContainerPort, IPodSpec } from '../../api/core-v1.js';
import type { Input } from '../input.js';
import type { Path } from './pod-path.js';
import { eachContainer } from './pod-windows.js';

interface PlacedPort {
  readonly path: Path;
  readonly port: Input<IContainerPort>;
}

/** Every pair of ports can collide, but a response has room for fewer warnings than this. */
const WARNINGS_MAX = 100;

function collisionOf(a: Input<IContainerPort>, b: Input<IContainerPort>): string | undefined {
  if (a.containerPort !== b.containerPort || a.protocol !== b.protocol) return undefined;
  if (a.hostPort === b.hostPort && a.hostIP === b.hostIP) return 'duplicate';
  if (!a.hostPort || !b.hostPort) return 'overlapping';
  return a.hostPort === b.hostPort && !(a.hostIP && b.hostIP) ? 'dangerously ambiguous' : undefined;
}

function numberWarnings(ports: readonly PlacedPort[]): string[] {
  const warnings: string[] = [];
  for (const [i, { path, port }] of ports.entries()) {
    const { name = '', hostPort, containerPort, protocol, hostIP } = port;
    if (hostIP && !hostPort) {
      const shown = `{Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`;
      warnings.push(`${path}: hostIP set without hostPort: ${shown}`);
    }
    for (let j = 0; j < i && warnings.length < WARNINGS_MAX; j++) {
      const collision = collisionOf(port, ports[j]!.port);
      if (collision) warnings.push(`${path}: ${collision} port definition with ${ports[j]!.path}`);
    }
  }
  return warnings;
}

function hasDuplicateName(ports: readonly PlacedPort[]): boolean {
  const names = ports.map(({ port }) => port.name).filter(Boolean);
  return new Set(names).size < names.length;
}

function nameWarnings(ports: readonly PlacedPort[]): string[] {
  if (!hasDuplicateName(ports)) return [];
  const byName = Map.groupBy(ports, ({ port }) => port.name ?? '');
  byName.delete('');
  return [...byName].flatMap(([name, [first, ...others]]) => {
    const effect = `services and probes that select ports by name will use ${first!.path}`;
    return others.map(({ path }) => `${path}: duplicate port name "${name}" with ${first!.path}, ${effect}`);
  });
}

export function portWarnings(path: Path, spec: Input<IPodSpec>): string[] {
  const ports: PlacedPort[] = [];
  eachContainer(spec, path, (container, at) =>
    container.ports?.forEach((port, i) => void ports.push({ path: at.child('ports').index(i), port })),
  );
  return ports.length === 0 ? [] : [...numberWarnings(ports), ...nameWarnings(ports)];
}
