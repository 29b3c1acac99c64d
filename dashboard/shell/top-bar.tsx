import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { useSession } from '../api/session.js';
import { Button, IconButton } from '../ui/button.js';
import { Segmented } from '../ui/inputs.js';
import { Logo } from '../ui/logo.js';
import { Menu, MenuItem } from '../ui/menu.js';
import { useStore } from '../ui/store.js';
import { Text } from '../ui/text.js';
import { themePreference } from '../ui/theme.js';
import { ConnectionIndicator } from './connection-state.js';
import { openCreate } from './editor.js';
import { openHelp, openPalette } from './global-shortcuts.js';
import { attemptLogOut } from './log-out.js';
import { NamespacePicker } from './namespace-picker.js';

const THEMES = [
  { value: 'system', label: 'System' },
  { value: 'light', label: 'Light' },
  { value: 'dark', label: 'Dark' },
];

export function TopBar(): ReactElement {
  return (
    <header className="top-bar">
      <a className="skip-link button" href="#main">
        Skip to content
      </a>
      <Link href="/" className="brand" aria-label="Troupe">
        <Logo size={18} />
        <span className="wide-only">Troupe</span>
      </Link>
      <NamespacePicker />
      <span className="spacer" />
      <Button
        className="search-button"
        icon="search"
        aria-label="Search"
        aria-keyshortcuts="Control+K"
        onClick={openPalette}
      >
        <span className="spacer wide-only">Search</span>
        <kbd className="wide-only" />
      </Button>
      <IconButton icon="plus" label="Create from YAML" onClick={() => openCreate()} />
      <ConnectionIndicator />
      <UserMenu />
    </header>
  );
}

function UserMenu(): ReactElement {
  const name = useSession().user?.name;
  const theme = useStore(themePreference);
  const children = (
    <span className="user-name truncate wide-only">
      <Text>{name}</Text>
    </span>
  );
  return (
    <Menu label="Account" button={{ variant: 'ghost', icon: 'user', 'aria-label': `Account: ${name}`, children }}>
      <div className="menu-heading">
        Logged in as <Text>{name}</Text>
      </div>
      <div className="menu-heading">
        <Segmented label="Theme" options={THEMES} value={theme} onChange={(next) => themePreference.set(next)} />
      </div>
      <MenuItem icon="help" onClick={openHelp}>
        Keyboard shortcuts
      </MenuItem>
      <MenuItem icon="logout" onClick={() => void attemptLogOut()}>
        Log out
      </MenuItem>
    </Menu>
  );
}
