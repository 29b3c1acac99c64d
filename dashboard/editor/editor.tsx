import './editor.css';
import { type ReactElement, useState } from 'react';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { yamlText } from '../../schemas/openapi/yaml-text.js';
import { kubectl } from '../actions/kubectl.js';
import { findKind, type Kind, refreshDiscovery, useDiscovery } from '../data/use-discovery.js';
import { useObject } from '../data/use-object.js';
import { useUserNamespaces } from '../data/use-user-namespaces.js';
import { formatRef, type ObjectRef } from '../shell/details.js';
import { closeEditor } from '../shell/editor.js';
import { useNamespaces } from '../shell/namespaces.js';
import { Button } from '../ui/button.js';
import { Page } from '../ui/page.js';
import { ErrorState, Loading, Notice } from '../ui/states.js';
import { Text } from '../ui/text.js';
import { type Draft, loadDraft } from './drafts.js';
import { EditorForm } from './editor-form.js';
import { planCreate } from './plan-create.js';
import { editable, planEdit } from './plan.js';
import { templateFor } from './templates.js';

/** Edits the object, or creates new ones from a template if the reference has no name. */
export function Editor({ target }: { target: ObjectRef }): ReactElement {
  const { data: kinds, error } = useDiscovery();
  const own = useUserNamespaces();
  const [selected] = useNamespaces();
  const kind = kinds && findKind(kinds, target.resource);
  if (!kind)
    return (
      <Waiting
        error={kinds ? { code: 404, message: `The server has no resource type "${target.resource}".` } : error}
      />
    );
  if (target.name) return <EditObject kind={kind} target={{ ...target, resource: kind.type }} />;
  if (own.isLoading) return <Waiting />;
  const current = selected ?? (own.data?.isComplete ? undefined : own.data?.namespaces[0]) ?? 'default';
  // The template follows the top bar until the user types. From then on, the text keeps its namespace.
  const namespace = loadDraft(creationId(kind))?.namespace ?? current;
  return <CreateObjects key={namespace} kind={kind} kinds={kinds} namespace={namespace} />;
}

const creationId = ({ type }: Kind): string => `create ${type}`;

function Waiting({ error }: { error?: unknown }): ReactElement {
  return (
    <Page title="Editor" actions={<Button onClick={closeEditor}>Cancel</Button>}>
      {error ? <ErrorState error={error} /> : <Loading />}
    </Page>
  );
}

function EditObject({ kind, target }: { kind: Kind; target: ObjectRef }): ReactElement {
  const namespace = kind.namespaced ? target.namespace : undefined;
  const id = `edit ${formatRef({ ...target, namespace })}`;
  const { data: object, error } = useObject(kind, namespace, target.name);
  const [draft, setDraft] = useState(() => loadDraft(id));
  const current = object && editable(kind, object);
  if (!draft?.original) {
    const text = current && yamlText(current);
    if (text) setDraft({ text, initialText: text, original: { uid: object.metadata.uid, base: current } });
    return <Waiting error={error} />;
  }
  const { original } = draft;
  const notice =
    error?.code === 404 ? (
      <Notice tone="warning" title="The object has been deleted">
        Your text is still here. Copy it if you want to create the object again.
      </Notice>
    ) : (
      current &&
      !deepEqual(current, original.base) && (
        <Notice>The object has changed on the server. The review merges those changes with yours.</Notice>
      )
    );
  const description = (
    <>
      <code>
        <Text>{kubectl(['edit', `${kind.type}/${target.name}`], namespace)}</Text>
      </code>
      {kind.type === 'secrets' && (
        <p>
          Values under <code>data</code> are base64. To enter plain text, add it under <code>stringData</code>.
        </p>
      )}
    </>
  );
  return (
    <EditorForm
      id={id}
      title={`Edit ${kind.kind} ${target.name}`}
      description={description}
      draft={draft}
      notice={notice}
      needs={{ verb: 'patch', group: kind.group, resource: kind.plural, namespace, name: target.name }}
      makePlan={(text, choices) => planEdit(kind, target, original, text, choices)}
    />
  );
}

function CreateObjects({
  kind,
  kinds,
  namespace,
}: {
  kind: Kind;
  kinds: readonly Kind[];
  namespace: string;
}): ReactElement {
  const id = creationId(kind);
  const [created] = useState(() => new Set<string>());
  const [draft] = useState((): Draft => {
    const text = templateFor(kind, namespace);
    return loadDraft(id) ?? { text, initialText: text, namespace };
  });
  const description = (
    <>
      Like{' '}
      <code>
        <Text>{kubectl(['create', '-f', '-'], namespace)}</Text>
      </code>
      . Separate several objects with <code>---</code>.
    </>
  );
  return (
    <EditorForm
      id={id}
      title="Create from YAML"
      description={description}
      draft={draft}
      makePlan={(text) => planCreate(kinds, text, namespace, created).finally(refreshDiscovery)}
    />
  );
}
