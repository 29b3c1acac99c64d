import type { ReactElement } from 'react';
import { activePodFaults } from '../../schemas/chaos/active-pod-faults.js';
import { humanDuration } from '../../schemas/meta/human-duration.js';
import type { Pod } from '../../schemas/meta/object.js';
import { useServerNow } from '../data/use-server-now.js';
import { Notice } from '../ui/states.js';
import { Text } from '../ui/text.js';

/** The chaos faults of a pod. Most pods have none, and then need no clock. */
export function PodFaultNotice({ pod }: { pod: Pod }): ReactElement | null {
  return activePodFaults(pod, 0).length > 0 ? <ActiveFaults pod={pod} /> : null;
}

function ActiveFaults({ pod }: { pod: Pod }): ReactElement {
  const nowMs = useServerNow([pod.metadata.namespace ?? '']);
  const faults = activePodFaults(pod, nowMs);
  if (faults.length === 0)
    return <Notice title="The fault has expired">The pod's node has not yet reported its end.</Notice>;
  return (
    <Notice tone="warning" title="Fault injected">
      {faults.map(({ id, description, endsAtMs }) => (
        <p key={id}>
          The pod is <Text>{description}</Text>. <span aria-live="off">{humanDuration(endsAtMs - nowMs)} left.</span>
        </p>
      ))}
    </Notice>
  );
}
