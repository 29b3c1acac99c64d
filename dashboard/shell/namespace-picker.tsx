import { type ReactElement, useState } from 'react';
import { useUserNamespaces } from '../data/use-user-namespaces.js';
import { Icon } from '../ui/icon.js';
import { TextInput } from '../ui/inputs.js';
import { Menu, MenuItem } from '../ui/menu.js';
import { isNamespaceName, setNamespaces, useNamespaces } from './namespaces.js';

const SHOWN_MAX = 50;

export function NamespacePicker(): ReactElement {
  const selected = useNamespaces();
  const { data } = useUserNamespaces();
  const all = data?.isComplete === false ? 'All my namespaces' : 'All namespaces';
  const summary = selected.length > 2 ? `${selected.length} namespaces` : selected.join(', ') || all;
  const children = (
    <>
      <span className="namespace-summary truncate">{summary}</span>
      <Icon name="chevron-down" size={14} />
    </>
  );
  return (
    <Menu
      label="Namespaces"
      align="start"
      button={{ variant: 'ghost', icon: 'folder', 'aria-label': `Namespaces: ${summary}`, children }}
    >
      <Choices known={data?.namespaces ?? []} selected={selected} all={all} />
    </Menu>
  );
}

/** A name selects only that namespace, and its checkbox adds it. Any name can be typed, since not all may be listed. */
function Choices({
  known,
  selected,
  all,
}: {
  known: readonly string[];
  selected: readonly string[];
  all: string;
}): ReactElement {
  const [filter, setFilter] = useState('');
  const typed = filter.trim().toLowerCase();
  const matching = [...new Set([...known, ...selected])].filter((name) => name.includes(typed)).sort();
  const shown = matching.slice(0, SHOWN_MAX);
  const toggle = (name: string): void =>
    setNamespaces(selected.includes(name) ? selected.filter((each) => each !== name) : [...selected, name]);
  return (
    <div className="namespace-choices">
      <TextInput
        label="Find a namespace"
        placeholder="Find a namespace"
        value={filter}
        onChange={setFilter}
        onKeyDown={(event) => {
          if (event.key !== 'Enter') return;
          event.preventDefault();
          event.currentTarget.parentElement?.querySelector('button')?.click();
        }}
      />
      <ul>
        {typed === '' && (
          <li>
            <MenuItem icon={selected.length === 0 ? 'check' : 'folder'} onClick={() => setNamespaces([])}>
              {all}
            </MenuItem>
          </li>
        )}
        {shown.map((name) => (
          <li key={name}>
            <input
              type="checkbox"
              aria-label={`Include ${name}`}
              checked={selected.includes(name)}
              onChange={() => toggle(name)}
            />
            <MenuItem onClick={() => setNamespaces([name])}>
              <span className="truncate">{name}</span>
            </MenuItem>
          </li>
        ))}
        {isNamespaceName(typed) && !shown.includes(typed) && (
          <li>
            <MenuItem icon="arrow-right" onClick={() => setNamespaces([typed])}>
              Use “{typed}”
            </MenuItem>
          </li>
        )}
      </ul>
      {matching.length > SHOWN_MAX && <p className="menu-heading">Type to find {matching.length - SHOWN_MAX} more.</p>}
    </div>
  );
}
