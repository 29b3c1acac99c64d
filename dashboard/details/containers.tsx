import type { ReactElement } from 'react';
import { type WaitingCause, waitingOf } from '../../health/container-health.js';
import type { ContainerStatus, KubeObject } from '../../schemas/meta/object.js';
import { Age } from '../ui/age.js';
import { Facts } from '../ui/facts.js';
import { Badge, Status, type Tone } from '../ui/status.js';
import { Text } from '../ui/text.js';
import { itemsOf, podSpecOf } from './references.js';
import { Section } from './section.js';

const TONES_WHILE_WAITING: Partial<Record<WaitingCause, Tone>> = { starting: 'progress', completed: 'neutral' };

function stateOf({ state, ready }: ContainerStatus): [Tone, string] {
  if (state?.running) return ready ? ['ok', 'Running'] : ['warning', 'Not ready'];
  if (state?.terminated)
    return [state.terminated.exitCode === 0 ? 'neutral' : 'error', state.terminated.reason ?? 'Terminated'];
  const { cause = 'starting', reason } = waitingOf({ state }) ?? {};
  return [TONES_WHILE_WAITING[cause] ?? 'error', reason || 'Waiting'];
}

const formatQuantities = (quantities: object | undefined): string =>
  Object.entries(quantities ?? {})
    .map(([name, value]) => `${name} ${value}`)
    .join(', ');

/** The containers of a pod, with their state, or of a pod template. */
export function Containers({ object }: { object: KubeObject }): ReactElement {
  const spec = podSpecOf(object)!;
  const init = itemsOf(spec.initContainers);
  const statuses = ['containerStatuses', 'initContainerStatuses'].flatMap((field) =>
    itemsOf<ContainerStatus>(object['status']?.[field]),
  );
  return (
    <Section title="Containers">
      {[...init, ...itemsOf(spec.containers)].map((container, index) => {
        const status = statuses.find(({ name }) => name === container.name);
        const [tone, word] = status ? stateOf(status) : [];
        const exit = status?.state?.terminated ?? status?.lastState?.terminated;
        return (
          <div key={index} className="details-box">
            <div className="row">
              <strong>
                <Text>{container.name}</Text>
              </strong>
              {index < init.length && <Badge>init</Badge>}
              <span className="spacer" />
              {tone && (
                <Status tone={tone}>
                  <Text>{word}</Text>
                </Status>
              )}
            </div>
            <Facts
              items={[
                ['Waiting', status?.state?.waiting?.message],
                [
                  'Last exit',
                  exit && (
                    <>
                      <Text>{`${exit.reason ?? 'Exited'}, code ${exit.exitCode}, `}</Text>
                      <Age time={exit.finishedAt} ago />
                    </>
                  ),
                ],
                [
                  'Image',
                  <code key="image">
                    <Text>{container.image}</Text>
                  </code>,
                ],
                [
                  'Ports',
                  itemsOf(container.ports)
                    .map(({ containerPort, protocol = 'TCP' }) => `${containerPort}/${protocol}`)
                    .join(', '),
                ],
                ['Requests', formatQuantities(container.resources?.requests)],
                ['Limits', formatQuantities(container.resources?.limits)],
              ]}
            />
          </div>
        );
      })}
    </Section>
  );
}
