/** The consequences of faults that the simulation runs must cover. One that never occurs marks an untested path. */
export const storeEvents = [
  'disk refused a sync',
  'disk was full',
  'slow disk handed over',
  'way made for a priority',
  'priority took over',
  'store lost',
  'lost store replaced',
  'snapshot installed',
  'learner added',
  'member promoted',
  'member demoted',
  'member removed',
  'spare led',
  'key forgotten',
] as const;

export type StoreEvent = (typeof storeEvents)[number];
