import type { EditorView } from '@codemirror/view';
import { type KeyboardEvent, type ReactElement, type ReactNode, useEffect, useRef, useState } from 'react';
import { type Needs, useBlocker } from '../actions/action-button.js';
import { ConfirmDialog } from '../actions/confirm-dialog.js';
import { type ObjectRef, openDetails } from '../shell/details.js';
import { closeEditor } from '../shell/editor.js';
import { Button } from '../ui/button.js';
import { Page } from '../ui/page.js';
import { ErrorNotice, Notice } from '../ui/states.js';
import { Badge } from '../ui/status.js';
import { Text } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { CodeEditor } from './code-editor.js';
import { discardDraft, type Draft, saveDraft } from './drafts.js';
import { ManifestError, type TextProblem } from './manifest-text.js';
import type { Choices } from '../../schemas/patch/three-way-merge.js';
import type { Plan } from './plan.js';
import { Review } from './review.js';

interface EditorFormProps {
  readonly id: string;
  readonly title: string;
  readonly description: ReactNode;
  readonly draft: Draft;
  readonly needs?: Needs;
  readonly notice?: ReactNode;
  readonly makePlan: (text: string, choices: Choices) => Promise<Plan>;
}

const NO_PROBLEMS: readonly TextProblem[] = [];

/** Editing has two steps: typing, and reviewing the result of a dry run. */
export function EditorForm({ id, title, description, draft, needs, notice, makePlan }: EditorFormProps): ReactElement {
  const [text, setText] = useState(draft.text);
  const [choices, setChoices] = useState<Choices>({});
  const [{ plan, error, busy }, setStep] = useState<{ plan?: Plan; error?: unknown; busy?: boolean }>({});
  const [asksToDiscard, setAsksToDiscard] = useState(false);
  const view = useRef<EditorView>(null);
  const primary = useRef<HTMLButtonElement>(null);
  /** Counts requests and keystrokes, so that the answer for an older text or choice is ignored. */
  const turn = useRef(0);
  const isNew = !draft.original;
  const isDirty = text !== draft.initialText;
  const isReviewing = plan !== undefined;
  const problems = error instanceof ManifestError ? error.problems : NO_PROBLEMS;
  useEffect(() => (isReviewing ? primary.current : view.current)?.focus(), [isReviewing]);

  const leave = (saved?: ObjectRef): void => {
    discardDraft(id);
    // A slow save may finish after the user has gone elsewhere.
    const isOpen = primary.current !== null;
    if (isOpen) closeEditor();
    if (saved) toast(`${isNew ? 'Created' : 'Saved'} ${saved.name}`);
    if (saved && isNew && isOpen) openDetails(saved);
  };
  const advance = (next: Promise<Plan | ObjectRef>): void => {
    const started = ++turn.current;
    setStep({ plan, busy: true });
    next.then(
      (result) => ('save' in result ? started === turn.current && setStep({ plan: result }) : leave(result)),
      (failure: unknown) => started === turn.current && setStep({ error: failure }),
    );
  };
  const change = (next: string): void => {
    turn.current++;
    setStep({ error });
    setText(next);
    saveDraft(id, { ...draft, text: next });
  };
  const choose = (next: Choices): void => {
    setChoices(next);
    advance(makePlan(text, next));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (!(event.ctrlKey || event.metaKey) || !['Enter', 's'].includes(event.key) || asksToDiscard) return;
    event.preventDefault();
    if (!event.repeat) primary.current?.click();
  };
  const disabledReason = useBlocker(needs) ?? findBlocker(plan, choices, isNew || isDirty);
  const actions = (
    <>
      {plan && (
        <Button icon="chevron-left" disabled={busy} onClick={() => setStep({})}>
          Back to editing
        </Button>
      )}
      {!plan && <Button onClick={() => (isDirty ? setAsksToDiscard(true) : leave())}>Cancel</Button>}
      <Button
        ref={primary}
        variant="primary"
        busy={busy}
        disabledReason={disabledReason}
        onClick={() => advance(plan ? plan.save() : makePlan(text, choices))}
      >
        {plan ? (isNew ? 'Create' : 'Save') : 'Review changes'}
      </Button>
    </>
  );
  return (
    <div className="editor" onKeyDown={onKeyDown}>
      <Page
        title={title}
        description={description}
        status={isDirty && <Badge tone="progress">Unsaved</Badge>}
        actions={actions}
        fill
      >
        {plan ? <Review plan={plan} choices={choices} onChoose={choose} /> : notice}
        {problems.length > 0 && <Problems problems={problems} view={view.current} />}
        {error !== undefined && problems.length === 0 && <ErrorNotice title="Not saved" error={error} />}
        <div className="editor-frame card" hidden={isReviewing}>
          <CodeEditor initialText={draft.text} problems={problems} onChange={change} view={view} />
          <p id="editor-keys" className="editor-keys muted small wide-only">
            <span>
              <kbd>Ctrl</kbd> <kbd>Space</kbd> Complete
            </span>
            <span>
              <kbd>Ctrl</kbd> <kbd>Enter</kbd> Review
            </span>
            <span>
              <kbd>Esc</kbd> then <kbd>Tab</kbd> Leave the text
            </span>
          </p>
        </div>
      </Page>
      {asksToDiscard && (
        <ConfirmDialog
          title="Discard your changes?"
          label="Discard"
          danger
          run={() => leave()}
          onClose={() => setAsksToDiscard(false)}
        >
          They have not been saved.
        </ConfirmDialog>
      )}
    </div>
  );
}

function findBlocker(plan: Plan | undefined, choices: Choices, hasChanges: boolean): string | undefined {
  if (plan?.conflicts.some(({ id }) => !choices[id])) return 'Choose a value for each conflict.';
  return !hasChanges || (plan && plan.before === plan.after) ? 'There are no changes.' : undefined;
}

function Problems({ problems, view }: { problems: readonly TextProblem[]; view: EditorView | null }): ReactElement {
  const show = (anchor: number): void => {
    view?.dispatch({ selection: { anchor: Math.min(anchor, view.state.doc.length) }, scrollIntoView: true });
    view?.focus();
  };
  return (
    <Notice tone="error" title="Not saved">
      <ul className="editor-problems">
        {problems.map(({ message, from }, index) => (
          <li key={index}>
            {from === undefined ? (
              <Text>{message}</Text>
            ) : (
              <button type="button" onClick={() => show(from)}>
                <Text>{message}</Text>
              </button>
            )}
          </li>
        ))}
      </ul>
    </Notice>
  );
}
