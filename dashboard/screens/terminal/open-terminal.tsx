import { lazy, Suspense } from 'react';
import type { ObjectRef } from '../../shell/details.js';
import { openDock } from '../../shell/dock.js';
import { Loading } from '../../ui/states.js';

const TerminalPanel = lazy(async () => ({ default: (await import('./terminal-panel.js')).TerminalPanel }));

/** Opens a shell in a pod's container, in the dock. It needs `create` on pods/exec. */
export function openTerminal(
  { namespace = 'default', name }: ObjectRef,
  { container }: { container?: string } = {},
): void {
  openDock({
    id: `terminal ${namespace}/${name}/${container ?? ''}`,
    title: container ? `${name}/${container}` : name,
    icon: 'terminal',
    content: (
      <Suspense fallback={<Loading />}>
        <TerminalPanel namespace={namespace} name={name} container={container} />
      </Suspense>
    ),
  });
}
