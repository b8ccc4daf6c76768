/** Body of `POST /leader/read-index`. */
export interface LeaderQuery {
  readonly group: string | undefined;
  /** The id of the leader that this request is for. It is sent because another process may now have that address. */
  readonly to: string;
}

/** Body of `POST /leader/proposals`. */
export interface ProposalRequest extends LeaderQuery {
  readonly command: unknown;
  readonly timeoutMs: number;
  /** `key` and `needs` have the same meaning as in `ProposeOptions`, and are validated there. */
  readonly key: string | undefined;
  readonly needs: number | undefined;
}
