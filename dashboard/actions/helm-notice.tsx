/** Helm 4 applies on the server, so it refuses to upgrade a release once someone else has changed one of its fields. */
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { KubeObject } from '../../schemas/meta/object.js';
import { releaseOf } from '../screens/applications/application-origin.js';
import { releasePath } from '../screens/releases/release.js';
import { Notice } from '../ui/states.js';

interface HelmNoticeProps {
  readonly object: KubeObject;
  /** Closes the dialog when the user follows the link. */
  readonly onLeave: () => void;
  /** The link's text, which says what to do with the release instead. */
  readonly children: ReactNode;
}

/** Shows nothing unless a Helm release manages the object. */
export function HelmNotice({ object, onLeave, children }: HelmNoticeProps): ReactNode {
  const release = releaseOf(object);
  if (!release) return null;
  return (
    <Notice tone="warning" title={`The Helm release ${release.name} manages this workload`}>
      After this change, <code>helm upgrade</code> can fail with a conflict until you pass{' '}
      <code>--force-conflicts</code>.{' '}
      <Link className="link" href={`${releasePath(release)}?tab=history`} onClick={onLeave}>
        {children}
      </Link>
    </Notice>
  );
}
