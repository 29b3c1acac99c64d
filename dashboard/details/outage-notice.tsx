import type { ReactElement } from 'react';
import type { ActivePartFault, SupervisorReport } from '../../schemas/messages/supervisor.js';
import { humanDuration } from '../../schemas/meta/human-duration.js';
import { useSupervisor } from '../data/use-supervisor.js';
import { Notice } from '../ui/states.js';
import { Text } from '../ui/text.js';

/** The nodes and sites that a chaos fault has powered off or cut off. With `node`, only the faults that affect it. */
export function OutageNotice({ node }: { node?: string }): ReactElement | null {
  const report = useSupervisor();
  if (report === 'unknown')
    return (
      <Notice tone="warning" title="The supervisor does not respond">
        It is unknown whether a node or a site is powered off or cut off.
      </Notice>
    );
  const faults = report?.faults.filter((fault) => node === undefined || affects(fault, node, report)) ?? [];
  if (faults.length === 0) return null;
  return (
    <Notice tone="warning" title="Fault injected">
      {faults.map((fault) => (
        <p key={describeOutage(fault)}>
          <Text>{describeOutage(fault)}</Text>. <span aria-live="off">{humanDuration(fault.leftMs)} left.</span>
        </p>
      ))}
    </Notice>
  );
}

function affects(fault: ActivePartFault, node: string, { parts }: SupervisorReport): boolean {
  if (fault.kind === 'node') return fault.name === node;
  return parts.some(({ kind, name, site }) => kind === 'node' && name === node && site === fault.name);
}

function describeOutage({ action, kind, name }: ActivePartFault): string {
  return `${kind === 'site' ? 'Site' : 'Node'} ${name} is ${action === 'power-off' ? 'powered off' : 'cut off'}`;
}
