import type { ReactElement } from 'react';
import { usePathname } from 'wouter/use-browser-location';
import { isNamespaceName } from '../../shell/namespaces.js';
import { lazyComponent } from '../../shell/screens.js';
import { isReleaseName } from './release.js';
import { ReleaseList } from './release-list.js';
import './releases.css';

/** The list does not need the YAML library. */
const ReleasePage = lazyComponent(async () => (await import('./release-page.js')).ReleasePage);

export function ReleasesScreen(): ReactElement {
  const [namespace = '', name = ''] = usePathname().split('/').slice(2);
  if (!isNamespaceName(namespace) || !isReleaseName(name)) return <ReleaseList />;
  return <ReleasePage key={`${namespace}/${name}`} namespace={namespace} name={name} />;
}
