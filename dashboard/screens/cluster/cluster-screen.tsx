import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function ClusterScreen(): ReactElement {
  return <Page title="Cluster" />;
}
