import type { ReactElement } from 'react';
import { usePathname } from 'wouter/use-browser-location';
import { isNamespaceName } from '../../shell/namespaces.js';
import { RunList } from './run-list.js';
import { RunPage } from './run-page.js';
import './experiments.css';

export function ExperimentsScreen(): ReactElement {
  const [namespace = '', name = ''] = usePathname().split('/').slice(2);
  if (!isNamespaceName(namespace) || name === '') return <RunList />;
  return <RunPage key={`${namespace}/${name}`} namespace={namespace} name={name} />;
}
