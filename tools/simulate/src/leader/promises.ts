export const leaderPromises = {
  Durability: 'what was acknowledged survives a crash, and damage is never taken for data',
  'One Leader': 'at most one member acts as leader, and only with everything committed applied',
  'Same State': 'all members reach the same state, in which each command took effect once',
  'True Answers': 'a caller is told what happened, or that it is not known',
  Fencing: 'a deposed leader changes nothing at another service',
  Identity: 'only members of the group speak in it, each with one process and one folder',
  Liveness: 'a group that can work does, and nobody waits for ever',
  Bounds: 'queues and tables stay within their limits',
};
