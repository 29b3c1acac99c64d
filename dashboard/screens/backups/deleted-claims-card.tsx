/** The claims that are gone, but that a backup can bring back. */
import type { ReactElement } from 'react';
import type { DeletedClaim } from '../../../schemas/backups/claim-items.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { Age } from '../../ui/age.js';
import { CommandLine } from '../../ui/code.js';
import type { Column } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { PagedCard } from '../paged-card.js';

const keyOf = ({ namespace, name }: DeletedClaim): string => `${namespace}/${name}`;

function ClaimCell({ claim }: { claim: DeletedClaim }): ReactElement {
  return (
    <div className="backups-data">
      <Text>{keyOf(claim)}</Text>
      <div className="backups-command">
        <CommandLine command={`troupe volume restore ${shellWord(keyOf(claim))}`} />
      </div>
    </div>
  );
}

const COLUMNS: readonly Column<DeletedClaim>[] = [
  { header: 'Claim', cell: (claim) => <ClaimCell claim={claim} /> },
  { header: 'Last backup', align: 'right', width: 120, cell: ({ last }) => <Age time={last.time} ago /> },
];

export function DeletedClaimsCard({ claims }: { claims: readonly DeletedClaim[] }): ReactElement {
  return (
    <PagedCard
      title="Deleted claims"
      description="A restore creates the claim again, with the data of its last backup."
      list={{ data: { items: claims, isTruncated: false }, error: undefined }}
      columns={COLUMNS}
      rowKey={keyOf}
      textOf={keyOf}
      isTroubled={() => false}
      empty={null}
    />
  );
}
