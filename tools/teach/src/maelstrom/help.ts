/** The text that follows the options in `maelstrom --help`. */
export const maelstromHelp = `
The protocol:
  A node reads one JSON message per line from stdin, writes its messages to
  stdout, and logs to stderr:

  {"src":"c3","dest":"n0","body":{"type":"read","key":7,"msg_id":1}}
  {"src":"n0","dest":"c3","body":{"type":"read_ok","value":4,"in_reply_to":1}}

  Request                      Response
  init with node_id, node_ids  init_ok; this request is always the first
  read with key                read_ok with value, or error 20 for a missing key
  write with key, value        write_ok
  cas with key, from, to       cas_ok, error 20, or error 22 if the value is not
                               the one in from

  Only src and msg_id together identify a request. Messages between nodes may
  have any body. A node may forward a request with the client still in src, and
  any node may respond.

  After the error codes 1, 10, 11, 12, 14, 21 and 30, the operation must never
  take effect. After an unlisted code or no response, it may take effect at any
  later time. Unlike Maelstrom, the checker treats 20 and 22 as observations of
  the key, so report contention with 11 or 30.

A schedule (the only workload is lin-kv, with three clients per node):
  1. The nodes n0, n1, ... start and respond to init. They may contact services
     and peers before that, and receive client requests only afterwards.
  2. Each client writes, reads and swaps a key of its own, with retries. Each
     kind of operation must succeed for at least one client.
  3. The clients send random operations on shared keys while faults occur. No
     operation has to succeed. One client per node only reads.
  4. The faults end, and every key must be read once more.
  5. Step 2 is repeated, and the whole history is checked.

  A client sends its next request after 1 s without a response, but a late
  response is still checked. No value is written twice to one key.

Faults:
  partition  Links between nodes fail, in one direction or both.
  pause      A node receives SIGSTOP, and later SIGCONT.
  network    Messages between nodes are lost, delayed and reordered.
  duplicate  Messages between nodes are delayed and may arrive twice.
  kill       A node receives SIGKILL, and later restarts with a new init.
             Its folder $NODE_DATA_DIR is empty when a schedule begins.

  The first partition isolates the leader for 4 to 5 s. The kinds of faults then
  take turns, and some overlap. Raise --stretch if an election takes over 3 s.
  Most faults target the leader, which is inferred: it is the node that sent a
  message resembling AppendEntries with the highest term, or else the busiest
  node. Disks, clocks and the links to clients never fail.

Services (name one in dest; no fault affects them; each schedule resets them):
  lin-kv   Linearizable read, write and cas.
  seq-kv   Sequentially consistent. A request that modifies nothing may see a
           state up to 32 updates old, but none older than its caller has seen.
  lww-kv   Five replicas, on which the last write wins. A caller may miss its
           own write, and two conflicting cas requests may both succeed.
  lin-tso  ts returns ts_ok with a strictly increasing integer in ts.

  Keys and values may be any JSON value. A cas with create_if_not_exists: true
  creates a missing key.

Verdicts:
  Linearizability  No order of the operations fits the responses and their times.
  Liveness         Step 2, 4 or 5 does not succeed.
  Protocol         A malformed line, an unknown src or dest, or a response of the
                   wrong type.
  No Crash         A node exits.
  No Hang          A node does not respond to init, or is silent after init or
                   after the faults.
  No Flood         A node writes 50,000 messages or 100 MB in 10 s, or a line of
                   4 MB.
  Bounded Memory   A node exceeds --memory-mb, sampled every 100 ms.
  Checkable        The history has too many possible orders for the checker.

Warnings, which do not fail a schedule:
  An error without an integer code leaves the outcome unknown. A second response,
  or one with an unknown or missing in_reply_to, is skipped. A read_ok without a
  value reports a missing key. Extra fields are ignored. A warning also appears
  if the majority completes no update during the first partition.

  Unlike Maelstrom, this command ignores blank lines, and adds no id to messages.

Logs, in the subfolder seed-<n>, where they replace those of an earlier run:
  n0.stderr.log  A node's stderr across restarts, up to 50 MB.
  history.txt    One line per operation.
  history.jsonl  One object per operation, with client, node, msgId, request,
                 sentMs, outcome, response, respondedMs and mark.

JSON output:
  Each element of schedules has logs (the folder), warnings and succeeded (a count
  for each kind of operation). notRun.faults lists the faults that never occurred.

Exit codes:
  0  Every schedule passed.
  1  A schedule failed.
  2  The command line is invalid.`;
