import { type KeyboardEvent, type ReactElement, useId, useState } from 'react';
import { useModal } from '../ui/dialog.js';
import { Icon } from '../ui/icon.js';
import { Text } from '../ui/text.js';
import { type PaletteItem, usePaletteItems } from './palette-items.js';

function reveal(option: HTMLElement | null): void {
  option?.scrollIntoView({ block: 'nearest' });
}

export function Palette({ onClose }: { onClose: () => void }): ReactElement {
  const id = useId();
  const dialog = useModal();
  const [query, setQuery] = useState('');
  const [activeId, setActiveId] = useState('');
  const items = usePaletteItems(query);
  const active = Math.max(
    0,
    items.findIndex((item) => item.id === activeId),
  );
  const choose = (item: PaletteItem): void => {
    // Closed first, so that what the item opens can take the focus.
    dialog.current?.close();
    onClose();
    item.run();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key];
    if (step === undefined || items.length === 0 || event.nativeEvent.isComposing) return;
    event.preventDefault();
    const item = items.at((active + step) % items.length)!;
    if (step === 0) choose(item);
    else setActiveId(item.id);
  };
  return (
    <dialog
      ref={dialog}
      className="dialog palette"
      aria-label="Search and commands"
      onClose={onClose}
      onClick={({ target }) => target === dialog.current && onClose()}
    >
      <div className="palette-input">
        <Icon name="search" />
        <input
          role="combobox"
          aria-label="Search"
          aria-expanded={items.length > 0}
          aria-controls={id}
          aria-activedescendant={items.length > 0 ? `${id}-${active}` : undefined}
          placeholder="Search objects, kinds and commands"
          autoComplete="off"
          autoCapitalize="off"
          spellCheck={false}
          value={query}
          onKeyDown={onKeyDown}
          onChange={({ target }) => {
            setQuery(target.value);
            setActiveId('');
          }}
        />
      </div>
      <ul id={id} role="listbox" aria-label="Results" hidden={items.length === 0}>
        {items.map((item, index) => (
          <li
            key={item.id}
            id={`${id}-${index}`}
            ref={index === active ? reveal : undefined}
            role="option"
            aria-selected={index === active}
            onClick={() => choose(item)}
            onPointerMove={() => setActiveId(item.id)}
          >
            <Icon name={item.icon} />
            <span className="truncate spacer">
              <Text>{item.label}</Text>
            </span>
            <span className="muted small">
              <Text>{item.hint}</Text>
            </span>
          </li>
        ))}
      </ul>
      <p className="palette-footer muted small">
        {items.length === 0 && 'No results. '}To search any kind, begin with its name: <code>cm settings</code>
      </p>
    </dialog>
  );
}
