/** The server no longer has log records that this member has read, so the member's state is no longer valid. */
export class LostWritesError extends Error {}
