import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function EventsScreen(): ReactElement {
  return <Page title="Events" />;
}
