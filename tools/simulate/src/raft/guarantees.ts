/**
 * The guarantees of the Raft core. Those before `Stable Leader` are checked in every schedule, and the rest by
 * scenarios.
 */
export const raftGuarantees = {
  'Election Safety': 'a term has at most one leader',
  'One Vote a Term': 'a replica votes for at most one candidate in a term, even across restarts',
  'Terms Are Adopted': 'a replica that sees a later term adopts it',
  'Leader Append-Only': 'a leader never changes an entry of its own log',
  'Log Matching': 'if two logs agree on an entry, they agree on all earlier entries',
  'Leader Completeness': 'a leader has every committed entry',
  'State Machine Safety': 'all replicas apply the same entries and reach the same state',
  'Commit Rule': 'a leader commits by counting replicas only for entries of its own term',
  'Durable Majority': 'a committed entry is on the disks of a majority',
  'Durable Matches': 'a follower keeps the entries that it has acknowledged',
  'Persisted Before Sent': 'a message is sent only after the state that it depends on is on disk',
  'Leader Lease': 'no other replica is elected while a leader’s lease is valid',
  'Linearizable Reads': 'a read sees everything that was committed before it',
  'One Response': 'each request receives exactly one response',
  'Acknowledged Once': 'an acknowledged command takes effect once',
  Linearizability: 'the results that clients saw are consistent with a single order of their operations',
  Liveness:
    'after the faults end, every operation finishes and all replicas catch up; a majority commits while the other replicas stay down',
  'Stable Leader': 'a working leader is not deposed unnecessarily',
  'Leadership Transfer': 'leadership is transferred promptly, and to a replica that is fit to lead',
  Bounds: 'memory and messages stay within their limits',
};
