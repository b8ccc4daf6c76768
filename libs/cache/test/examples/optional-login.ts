import type { CachedOptions } from '../../src/interceptor/cached.decorator.js';

// example: optional-login
const perUserOrVisitor: CachedOptions = {
  scope: 'private',
  user: ({ user, headers }) => {
    if (user) return user.id;
    const hasCredentials = headers['authorization'] !== undefined || headers['cookie'] !== undefined;
    return hasCredentials ? undefined : '(visitor)';
  },
};
// end

export { perUserOrVisitor };
