export const leaderGuarantees = {
  Durability: 'acknowledged data survives a crash, and corrupt data is never read as valid',
  'One Leader': 'at most one member acts as the leader, and only after it has applied every committed entry',
  'Same State': 'all members reach the same state, in which each command took effect once',
  'True Answers': 'a caller receives the true outcome, or is told that the outcome is unknown',
  Fencing: 'a deposed leader changes nothing at another service',
  Identity: 'only members take part in a group, each with one process and one folder',
  Liveness: 'a group that can make progress does so, and no caller waits forever',
  Bounds: 'queues and tables stay within their limits',
};
