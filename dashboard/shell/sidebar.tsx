import { Fragment, type ReactElement } from 'react';
import { Link, useLocation } from 'wouter';
import { Icon } from '../ui/icon.js';
import { screenAt, useScreens } from './screens.js';

/** On a phone it is a strip below the top bar. */
export function Sidebar(): ReactElement {
  const current = screenAt(useLocation()[0]);
  const screens = useScreens();
  return (
    <nav className="sidebar" aria-label="Screens">
      {screens.map((screen) => (
        <Fragment key={screen.path}>
          {screen.heading && <div className="sidebar-heading wide-only">{screen.heading}</div>}
          <Link
            href={screen.path}
            aria-current={screen === current ? 'page' : undefined}
            ref={screen === current ? reveal : undefined}
          >
            <Icon name={screen.icon} />
            {screen.title}
          </Link>
        </Fragment>
      ))}
    </nav>
  );
}

function reveal(link: HTMLAnchorElement | null): void {
  link?.parentElement?.scrollTo({ left: link.offsetLeft - innerWidth / 3 });
}
