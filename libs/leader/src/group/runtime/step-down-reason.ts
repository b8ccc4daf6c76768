/** Why a member stopped being the leader. These are the values of a metric's label, so they keep their spelling. */
export const stepDownReasons = [
  'shutdown',
  'transfer',
  'priority',
  'jobs',
  'ineligible',
  'resigned',
  'unfit',
  'disk',
  'network',
  'slow_server',
  'lost',
] as const;

export type StepDownReason = (typeof stepDownReasons)[number];
