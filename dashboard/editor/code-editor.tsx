import { acceptCompletion, autocompletion } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { setDiagnostics } from '@codemirror/lint';
import { searchKeymap } from '@codemirror/search';
import type { Extension } from '@codemirror/state';
import { EditorView, highlightActiveLine, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { type ReactElement, type RefObject, useEffect, useRef } from 'react';
import { completeFromSchema } from './completion.js';
import type { TextProblem } from './manifest-text.js';

interface CodeEditorProps {
  /** Later values are ignored: nothing replaces what the user has typed. */
  readonly initialText: string;
  readonly problems: readonly TextProblem[];
  readonly onChange: (text: string) => void;
  readonly view: RefObject<EditorView | null>;
}

const COLORS = HighlightStyle.define([
  { tag: tags.propertyName, color: 'var(--accent)' },
  { tag: tags.string, color: 'var(--series-2)' },
  { tag: [tags.comment, tags.meta, tags.punctuation], color: 'var(--text-3)' },
]);

const EXTENSIONS: Extension = [
  lineNumbers(),
  history(),
  highlightActiveLine(),
  highlightSpecialChars({ addSpecialChars: /[\u202a-\u202e\u2060\u2066-\u2069]/ }),
  yaml(),
  syntaxHighlighting(COLORS),
  autocompletion({ override: [completeFromSchema], icons: false }),
  keymap.of([
    { key: 'Tab', run: acceptCompletion },
    indentWithTab,
    // The page uses this key to review the changes.
    ...defaultKeymap.filter(({ key }) => key !== 'Mod-Enter'),
    ...historyKeymap,
    ...searchKeymap,
  ]),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ 'aria-label': 'YAML', 'aria-describedby': 'editor-keys', tabindex: '0' }),
];

export function CodeEditor({ initialText, problems, onChange, view }: CodeEditorProps): ReactElement {
  const parent = useRef<HTMLDivElement>(null);
  const latest = useRef({ initialText, onChange });
  latest.current.onChange = onChange;
  useEffect(() => {
    const report = EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) latest.current.onChange(state.doc.toString());
    });
    const created = new EditorView({
      parent: parent.current!,
      doc: latest.current.initialText,
      extensions: [EXTENSIONS, report],
    });
    view.current = created;
    created.focus();
    return () => created.destroy();
  }, [view]);
  useEffect(() => {
    const { state } = view.current!;
    const located = problems.filter(({ to }) => to !== undefined && to <= state.doc.length);
    view.current!.dispatch(
      setDiagnostics(
        state,
        located.map(({ from, to, message }) => ({ from: from!, to: to!, message, severity: 'error' })),
      ),
    );
  }, [problems, view]);
  return <div ref={parent} className="code-editor" />;
}
