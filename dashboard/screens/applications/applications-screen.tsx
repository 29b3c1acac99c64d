import type { ReactElement } from 'react';
import { useRoute } from 'wouter';
import { ApplicationList } from './application-list.js';
import { ApplicationPage } from './application-page.js';
import './applications.css';

export function ApplicationsScreen(): ReactElement {
  const [, route] = useRoute('/applications/:namespace/:name');
  return route ? (
    <ApplicationPage key={`${route.namespace}/${route.name}`} namespace={route.namespace} name={route.name} />
  ) : (
    <ApplicationList />
  );
}
