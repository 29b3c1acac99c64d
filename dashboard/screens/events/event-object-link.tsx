import type { ReactElement, ReactNode } from 'react';
import type { Event } from '../../../schemas/meta/object.js';
import { resourcePath, resources } from '../../data/resource.js';
import { useDiscovery } from '../../data/use-discovery.js';
import { useJson } from '../../data/use-json.js';
import { ObjectLink, type ObjectRef, refOf } from '../../shell/details.js';

interface Props {
  /** The name of the Event, which is in the object's namespace. */
  readonly eventName: string;
  /** As a row of Events has it: with the kind in lower case, and without the API group. */
  readonly object: ObjectRef;
  readonly className?: string;
  readonly children: ReactNode;
}

/** Links to what an Event is about. If several API groups have that kind, it reads the group from the Event. */
export function EventObjectLink({ eventName, object, className, children }: Props): ReactElement {
  const kinds = useDiscovery().data ?? [];
  const isAmbiguous = kinds.filter(({ kind }) => kind.toLowerCase() === object.resource).length > 1;
  const event = useJson<Event>(
    isAmbiguous ? resourcePath(resources.events, object.namespace, eventName) : undefined,
  ).data;
  if (isAmbiguous && !event) return <span className={className}>{children}</span>;
  return (
    <ObjectLink className={className} to={event ? refOf({ ...object, ...event.involvedObject }) : object}>
      {children}
    </ObjectLink>
  );
}
