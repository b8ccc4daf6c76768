export const orderServiceNames = {
  store: 'the store',
  plain: 'a plain service on PostgreSQL',
  floor: 'the floor: five bare processes',
  bareRoute: 'a bare route',
} as const;
