export const instanceGuarantees = {
  Acknowledged: 'After a write is acknowledged on any instance, no response contains data from before it.',
  Abandoned: 'A write whose instance crashed is visible on every instance within changeMs plus one lease.',
  'Told Later': 'A write that no leader confirmed is visible on every instance after its instance reaches a leader.',
  Refused: 'A rejected write has written nothing.',
  Progress: 'While commits or round trips take up to 1 s and nothing else fails, every write is acknowledged.',
  Readable: 'A read does not fail for lack of a leader.',
  'Loads Stop': 'While nothing is written and nothing fails, repeated reads stop loading.',
  Recovery: 'After the faults end, no write is waiting and every instance caches.',
  'No Crash': 'Only the documented errors are thrown.',
};
