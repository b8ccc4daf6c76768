/** What the checkers of the core watch in every schedule and, from `Stable Leader` on, what its scenarios expect. */
export const raftPromises = {
  'Election Safety': 'a term has at most one leader',
  'One Vote a Term': 'a replica votes for one candidate in a term, also across restarts',
  'Terms Are Adopted': 'who hears of a later term follows it',
  'Leader Append-Only': 'a leader never changes an entry of its own log',
  'Log Matching': 'logs that agree on an entry agree on all before it',
  'Leader Completeness': 'a leader has every committed entry',
  'State Machine Safety': 'all replicas apply the same entries and reach the same state',
  'Commit Rule': 'a leader commits by counting only entries of its own term',
  'Durable Majority': 'a committed entry is on the disks of a majority',
  'Durable Matches': 'a follower keeps what it has confirmed',
  'Persisted Before Sent': 'nothing is sent before what it rests on is on disk',
  'Leader Lease': 'nobody else is elected while a lease lasts',
  'Linearizable Reads': 'a read sees everything that was committed before it',
  'One Response': 'a request gets one response',
  'Acknowledged Once': 'an acknowledged command takes effect once',
  Linearizability: 'what clients saw fits one order of their operations',
  Liveness:
    'when the faults have ended, every operation finishes and all replicas catch up; a majority commits while the rest stays down',
  'Stable Leader': 'a leader that works is not deposed in vain',
  'Making Way': 'leadership passes promptly, and to a replica that is fit for it',
  Bounds: 'memory and messages stay within their limits',
};
