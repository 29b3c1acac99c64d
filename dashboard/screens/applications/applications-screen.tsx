import type { ReactElement } from 'react';
import { usePathname } from 'wouter/use-browser-location';
import { ApplicationList } from './application-list.js';
import { ApplicationPage } from './application-page.js';
import './applications.css';

/** The router leaves some escapes in its parameters, and the name of an owner can contain any character. */
function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export function ApplicationsScreen(): ReactElement {
  const [namespace, name] = usePathname().split('/').slice(2).map(decode);
  if (!namespace || !name) return <ApplicationList />;
  return <ApplicationPage key={`${namespace}/${name}`} namespace={namespace} name={name} />;
}
