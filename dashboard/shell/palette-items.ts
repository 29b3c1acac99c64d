import { useEffect, useState } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { findKind, type Kind, useDiscovery } from '../data/use-discovery.js';
import { useUserNamespaces } from '../data/use-user-namespaces.js';
import { useWindow } from '../data/use-window.js';
import type { IconName } from '../ui/icon.js';
import { themePreference } from '../ui/theme.js';
import { openDetails } from './details.js';
import { openCreate } from './editor.js';
import { setNamespaces, useNamespaces } from './namespaces.js';
import { type Screen, useScreens } from './screens.js';

export interface PaletteItem {
  readonly id: string;
  readonly label: string;
  readonly hint: string;
  readonly icon: IconName;
  /** Other names, which must match exactly. */
  readonly aliases?: readonly string[];
  readonly run: () => void;
}

const MATCHES_MAX = 8;
const OBJECTS_PER_KIND = 5;
const TYPING_PAUSE_MS = 150;

const fixedItems = (screens: readonly Screen[]): PaletteItem[] => [
  ...screens.map(({ title, icon, path }) => ({
    id: path,
    label: title,
    hint: 'Screen',
    icon,
    run: () => navigate(path),
  })),
  {
    id: 'create',
    label: 'Create from YAML',
    hint: 'Command',
    icon: 'plus',
    aliases: ['apply', 'new'],
    run: () => openCreate(),
  },
];
const THEMES = ['light', 'dark', 'system'].map(
  (theme): PaletteItem => ({
    id: theme,
    label: `Use the ${theme} theme`,
    hint: 'Command',
    icon: 'theme',
    run: () => themePreference.set(theme),
  }),
);

function kindItem({ type, kind, singular, plural, shortNames }: Kind): PaletteItem {
  const run = (): void => navigate(`/resources/${encodeURIComponent(type)}`);
  return {
    id: `kind ${type}`,
    label: type,
    hint: [kind, ...shortNames].join(', '),
    icon: 'resources',
    aliases: [singular, plural, ...shortNames],
    run,
  };
}

function namespaceItem(name: string): PaletteItem {
  return {
    id: `namespace ${name}`,
    label: name,
    hint: 'Switch namespace',
    icon: 'folder',
    run: () => setNamespaces([name]),
  };
}

/** Lower is better; undefined for no match. */
function rank({ label, aliases }: PaletteItem, query: string): number | undefined {
  const name = label.toLowerCase();
  if (name === query || aliases?.includes(query)) return 0;
  if (name.startsWith(query)) return 1;
  // A kind's group, and very short texts, would match too much.
  const searched = query.includes('.') ? name : name.split('.')[0]!;
  return query.length > 2 && searched.includes(query) ? 2 : undefined;
}

function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}

/** Objects whose names contain all words. The server searches; earlier results are narrowed while it does. */
function useObjectItems(kind: Kind | undefined, words: string, limit = OBJECTS_PER_KIND): PaletteItem[] {
  const namespaces = useNamespaces();
  const search = useSettled(words);
  const { data } = useWindow(
    kind && search ? { resource: kind, namespaces: kind.namespaced ? namespaces : [], search, limit: 50 } : undefined,
  );
  if (!kind) return [];
  const rows = data?.rows.filter(({ key }) => words.split(' ').every((word) => key.toLowerCase().includes(word))) ?? [];
  return rows.slice(0, limit).map(({ uid, name, namespace }) => ({
    id: uid,
    label: name,
    hint: namespace ? `${kind.kind} in ${namespace}` : kind.kind,
    icon: 'box',
    run: () => openDetails({ resource: kind.type, namespace, name }),
  }));
}

/** Screens, kinds, namespaces, commands and common objects; or, for `cm settings`, objects of that kind. */
export function usePaletteItems(typed: string): PaletteItem[] {
  const query = typed.trim().toLowerCase();
  const kinds = useDiscovery().data?.filter(({ verbs }) => verbs.includes('list')) ?? [];
  const namespaces = useUserNamespaces().data?.namespaces ?? [];
  const [first = '', ...rest] = query.split(/[\s/]+/);
  const named = rest.length > 0 ? findKind(kinds, first) : undefined;
  const common = (type: string): Kind | undefined => (query.length > 1 && !named ? findKind(kinds, type) : undefined);
  const objects = [
    ...useObjectItems(named, rest.join(' '), 3 * OBJECTS_PER_KIND),
    ...useObjectItems(common('deployments'), query),
    ...useObjectItems(common('statefulsets'), query),
    ...useObjectItems(common('services'), query),
    ...useObjectItems(common('nodes'), query),
    ...useObjectItems(common('pods'), query),
  ];
  const fixed = fixedItems(useScreens());
  if (query === '') return fixed;
  const matches = [...fixed, ...kinds.map(kindItem), ...namespaces.map(namespaceItem), ...THEMES].filter(
    (item) => rank(item, query) !== undefined,
  );
  return [...matches.sort((a, b) => rank(a, query)! - rank(b, query)!).slice(0, MATCHES_MAX), ...objects];
}
