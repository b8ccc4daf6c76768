/** The names of the measured services in reports. */
export const orderServiceNames = {
  store: 'the store',
  plain: 'a plain service on PostgreSQL',
  bareRoute: 'a bare route',
} as const;
