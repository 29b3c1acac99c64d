import type { ReactElement } from 'react';
import { Link } from 'wouter';
import type { ReleaseName } from '../../../schemas/helm/helm-chart.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { isNamespaceName } from '../../shell/namespaces.js';
import { plural } from '../../ui/text.js';
import { isReleaseName, releasePath } from '../releases/release.js';
import { isStack } from './stack.js';

/** The Helm release that manages an object, if any. */
export function releaseOf({ metadata: { annotations = {} } }: KubeObject): ReleaseName | undefined {
  const namespace = annotations['meta.helm.sh/release-namespace'] ?? '';
  const name = annotations['meta.helm.sh/release-name'] ?? '';
  return isNamespaceName(namespace) && isReleaseName(name) ? { namespace, name } : undefined;
}

/** Names the stack or the Helm release that an application comes from, if any. */
export function originOf(workloads: readonly KubeObject[]): ReactElement | string | undefined {
  if (isStack(workloads)) return `A Compose stack of ${plural(workloads.length, 'service')}`;
  const release = workloads.map(releaseOf).find(Boolean);
  return (
    release && (
      <Link className="link" href={releasePath(release)}>
        Helm release {release.name}
      </Link>
    )
  );
}
