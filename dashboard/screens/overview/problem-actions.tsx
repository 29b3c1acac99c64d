/** The next steps for a problem, most useful first. */
import type { ReactElement } from 'react';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { CONTROL_PLANE_KIND, type Problem, type ProblemObject } from '../../../schemas/problems/problem.js';
import { specFixOf } from '../../../schemas/problems/spec-fix.js';
import { ActionButton } from '../../actions/action-button.js';
import { kubectl } from '../../actions/kubectl.js';
import { useKind } from '../../data/use-discovery.js';
import { type ObjectRef, openDetails } from '../../shell/details.js';
import { openEditor } from '../../shell/editor.js';
import { Button, LinkButton } from '../../ui/button.js';
import { Row } from '../../ui/page.js';
import { openLogs } from '../logs/open-logs.js';
import { RollbackButton } from '../rollouts/rollout-actions.js';
import { StackButtons } from '../../stacks/stack-buttons.js';
import { isStackService } from '../applications/stack.js';

export const toRef = ({ kind, namespace, name }: ProblemObject): ObjectRef => ({ resource: kind, namespace, name });

/** `revised` is the owner, if it has an earlier revision. */
export function ProblemActions({
  problem,
  revised,
}: {
  problem: Problem;
  revised: KubeObject | undefined;
}): ReactElement {
  const { owner, reason, log, objects } = problem;
  const { namespace, name } = owner;
  const kind = useKind(owner.kind).data;
  const first = objects[0] ?? owner;
  return (
    <Row>
      {log && (
        <Button size="small" icon="logs" onClick={() => openLogs({ resource: 'pods', namespace, name: log.pod }, log)}>
          Open log
        </Button>
      )}
      {reason === 'Unschedulable' && first.kind === 'Pod' && (
        <LinkButton size="small" icon="map" href={`/map?pod=${namespace}/${encodeURIComponent(first.name)}`}>
          Show auction
        </LinkButton>
      )}
      {revised &&
        (isStackService(revised) ? (
          <StackButtons size="small" workloads={[revised]} onlyRollback />
        ) : (
          <RollbackButton size="small" workload={revised} />
        ))}
      {kind && specFixOf(owner.kind, reason) === 'edit' && (
        <ActionButton
          size="small"
          icon="edit"
          needs={{ verb: 'patch', group: kind.group, resource: kind.plural, namespace, name }}
          command={kubectl(['edit', kind.type, name], namespace)}
          run={() => openEditor({ resource: kind.type, namespace, name })}
        >
          Edit
        </ActionButton>
      )}
      {first.kind !== CONTROL_PLANE_KIND && reason !== 'ClaimInTrash' && (
        <Button size="small" onClick={() => openDetails(toRef(first))}>
          {first.kind === 'Pod' ? 'Pod details' : 'Details'}
        </Button>
      )}
    </Row>
  );
}
