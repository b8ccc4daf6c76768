version: 2

updates:
  - package-ecosystem: npm
    directories: [/, /tools/docs/site]
    schedule:
      interval: weekly
    # The ranges of the published packages are a promise to their users, so a range changes only if it must.
    versioning-strategy: increase-if-necessary
    groups:
      dependencies:
        patterns: ['*']
    ignore:
      - dependency-name: '*'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']
