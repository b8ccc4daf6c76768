export const instancePromises = {
  Acknowledged: 'Once a change is acknowledged on any instance, no request is answered from before it.',
  Abandoned: 'A change whose instance died is seen everywhere within changeMs and a lease.',
  'Told Later': 'A change that no leader confirmed is seen everywhere once its instance reaches one.',
  Refused: 'A change that is refused has written nothing.',
  Recovery: 'When the faults are over, no change waits and every instance caches.',
  'No Crash': 'Nothing throws but the documented errors.',
};
