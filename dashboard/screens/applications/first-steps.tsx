import type { ReactElement } from 'react';
import { ActionButton } from '../../actions/action-button.js';
import { openCreate } from '../../shell/editor.js';
import { CommandLine } from '../../ui/code.js';
import { Stack } from '../../ui/page.js';
import { Empty } from '../../ui/states.js';

/** Shown where no workloads exist. The demo needs a command, because its image is built on the machine. */
export function FirstSteps({ namespaces }: { namespaces: readonly string[] }): ReactElement {
  const needs = { verb: 'create', group: 'apps', resource: 'deployments', namespace: namespaces[0] ?? 'default' };
  const create = (
    <ActionButton variant="primary" icon="plus" needs={needs} run={() => openCreate()}>
      Create a Deployment
    </ActionButton>
  );
  if (namespaces.length > 0)
    return (
      <Empty
        icon="applications"
        title={`Nothing runs in ${namespaces.length === 1 ? namespaces[0] : 'these namespaces'} yet`}
        action={create}
      >
        Deploy with kubectl, Helm or <code>troupe stack deploy</code>, or start here.
      </Empty>
    );
  return (
    <Empty icon="applications" title="Nothing runs here yet" action={create}>
      <Stack gap={3}>
        <p>Try the demo: three web servers that need no registry. Run this on the machine where you started Troupe.</p>
        <CommandLine command="troupe up --demo" />
        <p>
          In a checkout, run <code>npm start -- --demo</code>. Or bring your own application.
        </p>
      </Stack>
    </Empty>
  );
}
