import type { ReactElement } from 'react';
import { Link } from 'wouter';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { isNamespaceName } from '../../shell/namespaces.js';
import { plural } from '../../ui/text.js';
import { isReleaseName, releasePath } from '../releases/release.js';
import { isStack } from './stack.js';

/** Names the stack or the Helm release that an application comes from, if any. */
export function originOf(workloads: readonly KubeObject[]): ReactElement | string | undefined {
  if (isStack(workloads)) return `A Compose stack of ${plural(workloads.length, 'service')}`;
  const release = workloads
    .map(({ metadata: { annotations = {} } }) => ({
      namespace: annotations['meta.helm.sh/release-namespace'] ?? '',
      name: annotations['meta.helm.sh/release-name'] ?? '',
    }))
    .find(({ namespace, name }) => isNamespaceName(namespace) && isReleaseName(name));
  return (
    release && (
      <Link className="link" href={releasePath(release)}>
        Helm release {release.name}
      </Link>
    )
  );
}
