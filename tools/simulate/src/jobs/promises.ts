export const jobPromises = {
  'One Outcome': 'Every due time has exactly one final outcome, and no other time has any.',
  'True Outcome': 'Each history row matches what the method did.',
  'Recorded Start': 'Only the serving leader calls a method, and only after its start is committed.',
  Attempts: 'No attempt is made twice, beyond the retry limit, or after a later due time has run.',
  'No Overlap': 'Runs of one job never overlap, and a handler stays within its concurrency limit.',
  Ownership: 'An attempt is interrupted only if its process was killed or was unreachable for a long time.',
  Progress: 'The most recent missed run is caught up, a failed attempt is retried, and a one-off run starts.',
  Paused: 'A paused job does not start, and the runs that it missed are not caught up.',
  'Once a Key': 'A run that was acknowledged with an idempotency key has exactly one history row.',
  'In Time': 'No run starts early or later than allowed, and every job runs again when the faults end.',
  'Stored Requests': 'Stored requests take effect once and in order, before a later leader starts any run.',
  Agreement: 'All members have the same job history.',
};
