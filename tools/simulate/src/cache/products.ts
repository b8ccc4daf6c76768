export const names = ['tux', 'fox', 'owl'] as const;

/** The members of the group `plush`. A cache learns the group of a product only with its value. */
export const plush: readonly string[] = ['tux', 'owl'];

type Key = `${string}/${string}`;

export const keyOf = (name: string): Key => `products/${name}`;
export const groupsOf = (name: string): readonly string[] => (plush.includes(name) ? ['plush'] : []);

/** The keys that invalidate several products. */
export const sharedKeys = { group: 'groups/plush', collection: 'products/' } as const;

/** Returns the products that a DELETE of this path invalidates. */
export function namesAt(pathname: string): readonly string[] {
  const [, , collection, name] = pathname.split('/');
  if (collection === 'groups') return plush;
  return name === undefined ? names : [name];
}
