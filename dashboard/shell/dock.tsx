import { type KeyboardEvent, type PointerEvent, type ReactElement, type ReactNode, useEffect, useRef } from 'react';
import { Observable } from '../api/observable.js';
import { IconButton } from '../ui/button.js';
import { Icon, type IconName } from '../ui/icon.js';
import { moveFocus } from '../ui/roving-focus.js';
import { createPreference, useStore } from '../ui/store.js';
import { Text } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { Boundary } from './boundary.js';

export interface DockTab {
  readonly id: string;
  readonly title: string;
  readonly icon?: IconName;
  /** Stays mounted while other tabs or screens are shown. Its parent is a flex column of fixed height. */
  readonly content: ReactNode;
}

/** Each tab holds a stream or a terminal open. */
const TABS_MAX = 12;
const HEIGHT_MIN_PX = 140;
const dock = new Observable<{ tabs: readonly DockTab[]; active?: string; collapsed?: boolean }>({ tabs: [] });
const heightPreference = createPreference('dock-height', '320');

/** Opens a tab in the bottom dock, or selects the open one with that id. */
export function openDock(tab: DockTab): void {
  const { tabs } = dock.get();
  const isOpen = tabs.some(({ id }) => id === tab.id);
  if (!isOpen && tabs.length >= TABS_MAX)
    return toast(`The dock holds at most ${TABS_MAX} tabs. Close one first.`, 'warning');
  dock.set({ tabs: isOpen ? tabs : [...tabs, tab], active: tab.id });
}

function closeDock(id: string): void {
  const state = dock.get();
  const tabs = state.tabs.filter((tab) => tab.id !== id);
  dock.set({ ...state, tabs, active: state.active === id ? tabs.at(-1)?.id : state.active });
  if (tabs.length === 0) document.querySelector('main')?.focus();
}

function resize(heightPx: number): void {
  heightPreference.set(String(Math.round(Math.max(HEIGHT_MIN_PX, Math.min(heightPx, innerHeight - 160)))));
}

function Resizer({ height }: { height: number }): ReactElement {
  const drag = ({ currentTarget, pointerId, clientY }: PointerEvent): void => {
    if (currentTarget.hasPointerCapture(pointerId)) resize(innerHeight - clientY);
  };
  const step = ({ key }: KeyboardEvent): void => resize(height + ({ ArrowUp: 40, ArrowDown: -40 }[key] ?? 0));
  return (
    <div
      className="dock-resizer"
      role="separator"
      aria-label="Height of the dock"
      aria-orientation="horizontal"
      aria-valuenow={height}
      aria-valuemin={HEIGHT_MIN_PX}
      aria-valuemax={Math.max(height, innerHeight)}
      tabIndex={0}
      onPointerDown={({ currentTarget, pointerId }) => currentTarget.setPointerCapture(pointerId)}
      onPointerMove={drag}
      onKeyDown={step}
    />
  );
}

export function Dock(): ReactElement | null {
  const state = useStore(dock);
  const height = Number(useStore(heightPreference)) || HEIGHT_MIN_PX;
  const section = useRef<HTMLElement>(null);
  const { tabs, active, collapsed } = state;
  useEffect(() => {
    if (!section.current?.contains(document.activeElement)) section.current?.focus();
  }, [active]);
  if (!active) return null;
  return (
    <section
      ref={section}
      className="dock"
      aria-label="Logs and terminals"
      tabIndex={-1}
      style={{ height: collapsed ? undefined : height }}
    >
      {!collapsed && <Resizer height={height} />}
      <div className="tab-bar">
        <div
          className="tab-list"
          role="tablist"
          aria-label="Open logs and terminals"
          onKeyDown={(event) => moveFocus(event, '[role=tab]', 'x')?.click()}
        >
          {tabs.map(({ id, title, icon }) => (
            <button
              key={id}
              type="button"
              className="tab"
              role="tab"
              aria-selected={id === active}
              tabIndex={id === active ? 0 : -1}
              onClick={() => dock.set({ tabs, active: id })}
            >
              {icon && <Icon name={icon} size={14} />}
              <Text>{title}</Text>
            </button>
          ))}
        </div>
        <IconButton
          size="small"
          icon={collapsed ? 'chevron-up' : 'chevron-down'}
          label={collapsed ? 'Expand dock' : 'Collapse dock'}
          onClick={() => dock.set({ ...state, collapsed: !collapsed })}
        />
        <IconButton size="small" icon="close" label="Close tab" onClick={() => closeDock(active)} />
      </div>
      {tabs.map(({ id, title, content }) => (
        <div key={id} className="dock-panel" role="tabpanel" aria-label={title} hidden={collapsed || id !== active}>
          <Boundary>{content}</Boundary>
        </div>
      ))}
    </section>
  );
}
