/** The records of a DNS answer before encoding. Names are lowercase, without the trailing dot. */

interface Named {
  readonly name: string;
}

export type DnsRecord = Named &
  (
    | { readonly type: 'A' | 'AAAA'; readonly address: string }
    | { readonly type: 'CNAME' | 'PTR' | 'NS'; readonly target: string }
    | { readonly type: 'SRV'; readonly weight: number; readonly port: number; readonly target: string }
    | { readonly type: 'TXT'; readonly text: string }
    | {
        readonly type: 'SOA';
        readonly server: string;
        readonly mailbox: string;
        readonly serial: number;
        readonly refreshSeconds: number;
        readonly retrySeconds: number;
        readonly expireSeconds: number;
      }
  );

export interface DnsAnswer {
  readonly code: number;
  readonly answers: readonly DnsRecord[];
  readonly authority?: readonly DnsRecord[];
  readonly additionals?: readonly DnsRecord[];
  /** The external target of the last CNAME, whose addresses must be added to the answer. */
  readonly externalTarget?: string;
}
