import type { ReactElement } from 'react';
import { Page } from '../../ui/page.js';

export function ActorsScreen(): ReactElement {
  return <Page title="Actors" />;
}
