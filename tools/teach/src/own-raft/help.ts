/** The text that follows the options in `own-raft --help`. */
export const ownRaftHelp = `
Scenarios:
  A scenario tests one rule. It prepares the disks, advances each node's clock,
  and delivers, delays or duplicates each message. Every node runs your code.
  --stage scenarios prints all names. In the progress scenarios (*-of-3, *-of-5),
  a minority stays down or partitioned, and the majority must commit a command
  within 20 election timeouts. The minority must then catch up in the same time.

Random stages:
  calm         No faults, at most 20 schedules. One leader must remain.
  elections    Faults, but no commands.
  replication  Faults while clients propose commands.

  The faults are crashes, pauses, partitions, unreliable links, slow and failing
  disks, torn writes, clock jumps and clock drift. The group then has 120 s of
  virtual time to recover. A schedule fails as soon as a rule is violated, even
  if no client has observed it. A stage stops after 10 failures, or after up to
  20 if none of them identifies a rule, as with Liveness.

Verdicts about the program (for all verdicts, run: list own-raft):
  Loads           A syntax error, a missing import, no createNode, or a file
                  above 1 MB. Nothing else runs.
  Interface       A field has an invalid value.
  No Crash        The program throws or exits.
  No Hang         A call exceeds --hang-seconds, or a schedule exceeds 20 times
                  that limit (at least one minute).
  No Flood        In a stage, a node's messages and saves reach 20,000 or 50 MB in
                  one virtual second. In a scenario, it sends 1,000 messages in
                  one call, or 20,000 are in flight.
  Bounded Memory  All nodes together exceed --memory-mb, sampled every 50 ms.

  If the program hangs, exits or runs out of memory twice, the remaining
  scenarios, or the rest of the stage, are skipped.

JUnit XML:
  Each scenario and stage is a test case. Those that were not selected are
  skipped. A blocked scenario is a failure with the message "Scenario Setup".

Exit codes:
  0  Every test that ran passed.
  1  A test failed or was blocked.
  2  The command line is invalid, or the file is missing.`;
