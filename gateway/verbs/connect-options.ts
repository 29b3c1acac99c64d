/** Converts a stream request's query to the Kubernetes options object that admission plugins see. */
import type { Query } from '../query.js';

export type ConnectKind = 'PodExecOptions' | 'PodAttachOptions' | 'PodPortForwardOptions';

const FLAGS = ['stdin', 'stdout', 'stderr', 'tty'] as const;

export function connectOptions(kind: ConnectKind, query: Query): Record<string, unknown> {
  const options: Record<string, unknown> = { kind, apiVersion: 'v1' };
  if (kind === 'PodPortForwardOptions') {
    const ports = query
      .all('ports')
      .flatMap((text) => text.split(','))
      .map(Number);
    return ports.length > 0 ? { ...options, ports } : options;
  }
  for (const flag of FLAGS) if (query.boolean(flag)) options[flag] = true;
  if (query.get('container')) options['container'] = query.get('container');
  const command = query.all('command');
  return command.length > 0 ? { ...options, command } : options;
}
