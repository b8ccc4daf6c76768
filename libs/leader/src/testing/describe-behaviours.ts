/** The `describe` and `it` functions of a test runner. */
export interface TestRunner {
  describe(name: string, body: () => void): void;
  it(name: string, body: () => Promise<void>): void;
}

/** Registers one test for each behaviour. Each test gets a new object under test, and always disposes of it. */
export function describeBehaviours<Subject extends { dispose(): Promise<void> }>(
  runner: TestRunner,
  title: string,
  create: () => Promise<Subject>,
  behaviours: Readonly<Record<string, (subject: Subject) => Promise<void>>>,
): void {
  runner.describe(title, () => {
    for (const [behaviour, test] of Object.entries(behaviours)) {
      runner.it(behaviour, async () => {
        const subject = await create();
        try {
          await test(subject);
        } finally {
          await subject.dispose();
        }
      });
    }
  });
}
