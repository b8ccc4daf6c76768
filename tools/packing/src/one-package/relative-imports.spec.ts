import { describe, expect, it } from '@jest/globals';
import type { WorkspacePackage } from '../workspace-package.js';
import { withRelativeImports } from './relative-imports.js';

const raft: WorkspacePackage = {
  folder: 'libs/raft',
  manifest: {
    name: '@quorumkit/raft',
    exports: {
      '.': { '@quorumkit/source': './src/index.ts', types: './dist/index.d.ts', default: './dist/index.js' },
      './testing': { types: './dist/testing/index.d.ts', default: './dist/testing/index.js' },
    },
  },
};
const parts = new Map([[raft.manifest.name, raft]]);
const relative = (text: string): string => withRelativeImports(text, { file: 'libs/leader/dist/log/store.js', parts });

describe('withRelativeImports', () => {
  it.each([
    [`import { step } from '@quorumkit/raft';`, `import { step } from '../../../raft/dist/index.js';`],
    [`import '@quorumkit/raft';`, `import '../../../raft/dist/index.js';`],
    [`export * from "@quorumkit/raft/testing";`, `export * from "../../../raft/dist/testing/index.js";`],
    [`type T = import('@quorumkit/raft').Term;`, `type T = import('../../../raft/dist/index.js').Term;`],
    [`import { of } from 'rxjs';`, `import { of } from 'rxjs';`],
    [`Symbol.for('@quorumkit/raft')`, `Symbol.for('@quorumkit/raft')`],
  ])('rewrites only imports of workspace packages to relative paths, given: %s', (text, expected) => {
    expect(relative(text)).toBe(expected);
  });

  it('throws for a package name that cannot be resolved', () => {
    expect(() => relative(`import '@quorumkit/raft/inside';`)).toThrow(
      'libs/leader/dist/log/store.js imports @quorumkit/raft/inside, which no part of the package exports.',
    );
  });
});
