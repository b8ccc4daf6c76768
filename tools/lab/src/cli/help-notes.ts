import type { Command } from 'commander';

const processJson = 'JSON output: {"name","pid"}';
const partitionsJson = 'JSON output, with all active partitions: {"cut":[{"a","b","oneWay","refuse"}]}';
const correctionNotes = `The name must match exactly. Put a name that starts with a hyphen last, after --.
The catalog remembers a --key for at least 24 hours. A script can pass its own key, with a new
value for each correction.`;

const labNotes = `Exit codes:
  0  The command succeeded.
  1  The command failed, or an invariant is violated.
  2  The command line or the toy list is invalid, or the command needs --faults or a supervisor that
     the store lacks. Nothing was changed.

With --json, a failure has the form {"error":{"code","message"}}. Pass --silent to npm to get only
the JSON.

On a store that nx serve runs, status, verify, explain, toys and export (without --down) work. The
commands that control processes or inject faults need the lab's supervisor.

Only status, verify, export, import and toys accept --env. Its file has NAME=value lines with
CLUSTER_SECRET or CLUSTER_SECRET_FILE, MEMBERS, and CATALOG_MEMBERS or CATALOG_URL. It is UTF-8, or
UTF-16 with a byte-order mark. "export" and quotes are optional, and variables are not expanded. A
quoted value may span lines, and within double quotes a backslash escapes ", \\, $ and a backtick.
A comment starts with # or ;, and a comment after a value needs a space before the #. If systemd
reads the same file, leave out "export" and comments after values.

The image has these commands as toystore, whose --data-dir defaults to /data. A container with
MEMBERS, CATALOG_URL or CATALOG_MEMBERS is a service's, and there:
  - The container's settings are the default of --env.
  - Only status, verify, export (without --down), import and toys work.
  - import needs --data-dir or --dry-run.
  - If MEMBERS is unset or equals CATALOG_MEMBERS, the service is a catalog. Commands that call the
    running store then need --env, so run them in the frontend's container instead.`;

const commandNotes: Readonly<Record<string, string>> = {
  status: `With --check, the exit code is 0 if orders are accepted through at least one frontend, and 1 if they
are refused, if that cannot be determined, or if no store is running. A stopped replica alone does
not fail the check. The check places no order and reports what the processes know, so it shows a
partition after a few seconds, and a full disk after the first failed write.

With --env, a process is running, silent (unreachable from this machine) or rejected. Its
"rejection" is wrong-secret, wrong-address (a process with another id has this address) or
unexplained (another 401, such as a proxy's). Plain status exits with 1 if a process rejects the lab.
The frontends are those that the leading catalog knows. One that has died stays listed for an hour,
or until another catalog leads.

JSON output: {"leader","catalogLeader","services":[{"name","kind","pid","state","url","role",
"term","lastLogIndex","commitIndex","appliedIndex","orders","hash","logVersion","obstacle",
"groupId"}],"cut"}
It also has "ordersRefused" while the store rejects orders, and "ordersUnknown" if the lab cannot
determine that. A process that cannot write its log has "storage": full, or missing if its files
were deleted, moved or replaced.
"slow":[{"name","roundTripMs","to"}] lists the members whose round trips take 100 ms or more.
A process with armed faults has "armed":[{"kind",…}], with the options of the fault command.
A frontend has "reachesLeader", and its "obstacle" lists its failing checks. A member has "sharesLog"
on PostgreSQL or etcd, and "origin" between an import and joining its group.

"differences" lists the shop's settings that differ, as [{"setting","values":[{"value","names"}]}].
With --env, the frontends are in "frontends" instead of "services", and
"hostsWithoutFrontend" names machines that run an order replica but no known frontend.`,

  explain: `JSON output: {"product","frontends":[…]}, where a frontend is {"name","kind":"silent","why"} or
{"name","kind":"explained","wouldServe","version","ageMs","leaseRemainingMs","because",
"pastRequests":[{"outcome","because","count","lastAgoMs"}]}`,

  kill: `On Windows, the signal must be KILL, TERM or INT.

${processJson}`,

  start: `The command waits until each process responds on its port, but not until it is ready. It fails with
start-failed if a process exits, and with not-ready after 45 s, which leaves the process running.

${processJson}, or {"started":[…]} without a name`,

  pause: processJson,
  resume: processJson,

  cut: `Without options, connections stay open and new ones are accepted, but no data arrives, so a
partition also hides a crash. With --one-way, requests from <b> are executed and their responses
are lost. With both --one-way and --refuse, only the connections that <a> opens are reset.

Partitions accumulate, and a second cut of the same direction replaces the first. Data that was
sent on a connection that is still open arrives after heal. The lab buffers 64 KiB per connection
and holds 1,024 connections per link. Beyond that, the sender blocks.

Several catalogs share one link to each frontend. To cut it, use the name "catalog", whichever
catalog is the leader.

${partitionsJson}`,

  heal: partitionsJson,

  fault: `Kinds:
  show           list the armed faults and their effects so far (default)
  clear          disarm all faults of the process
  kill           kill the process (SIGKILL) when it reaches the point --at for the --hit'th time
  block          block the event loop for --ms milliseconds
  lose-unsynced  keep writes in memory until they are synced, so that a kill loses them
  disk-full      fail writes with ENOSPC after --bytes more bytes
  sync-error     fail syncs with EIO
  slow-sync      delay every sync by --ms milliseconds

Points, with the state of the order at each:
  after-intent-commit  the leader has it only in memory, and has not called the catalog
  after-debit-answer   the catalog has recorded the sale, but no order replica has the result
  before-send          its log entry is durable on the leader, but on no follower
  before-commit        a follower has acknowledged the entry, but the leader has not processed that
  before-reply         it is placed, but the leader has not responded to the frontend
  after-reply          the leader has responded to the frontend
  before-sync          data was written to the log but not synced; followers and catalogs reach
                       only this point

A fault replaces an earlier fault of the same kind, and faults of different kinds combine. A
restart clears all faults of the process.

JSON output: {"name","pid","faults":{"armed","passages":[{"point","count"}],"blocks",
"refusedWrites","failedSyncs","delayedSyncs","unsyncedBytes"}}`,

  'toys import': `The file - is standard input. To import a file with that name, write ./- instead.

A column is a header, or a position such as #4. Headers and values are compared without regard to
case and accents, and * matches any text. "Discontinued=" matches an empty cell.

--column, --ignore, --only and --skip can be repeated. A row must match one --only value in each
column that has any. --only replaces the automatic reading of a status column, and --skip adds to
it. --ignore-others also turns off the check for suspected parent rows. --long-names shorten cuts a
name at a word, and adds a tag to names that would become equal. An existing toy keeps its name, with
or without a tag. The import stops if several rows shorten to the name of an untagged toy.

Roles for --column:
  name, price  the name and the regular price
  quantity     the stock; several columns are added up
  sale-price   replaces the price where it is neither empty nor 0
  discount     is subtracted from the price; a percentage if its cell, its header or Wix's
               discountMode says so
  surcharge    is added to the price
  option       is appended to the name, as in "Kite (red)"; can be repeated
  product      has the same value in all variants of a product, or the id of their parent row
  currency     the currency of the row's price

File format:
  Encoding   the one that a byte-order mark names, else --encoding, else UTF-8
  Separator  comma, semicolon, tab, |, or the one that a first line sep=… names; any line endings
  Header     in one of the first 20 rows, in any order and letter case
  Numbers    decimal point or comma, thousands separators, one currency sign or code; 1.000 is read
             like the other numbers
  Names      1 to 64 characters without control or invisible characters, and neither . nor ..
  Size       4 MiB, 10,000 toys, 50,000 rows and 500 columns

Empty rows are ignored, and a last row that looks like a total is rejected. Unless the list has
only the columns name, quantity and price, HTML entities in names are decoded and a negative stock
becomes 0.

The store keeps selling during an import. The catalog parses one list at a time in a worker thread,
and rejects a list that takes more than 45 s or exceeds the heap limit.

Every import reports the columns that it used and ignored, and the rows that it skipped or adjusted.
It warns of free toys, and of a new Tux alongside tux, because those are two toys. The catalog saves
the report of its first start as first-import.json.

Exports of shop systems:
  The import recognizes the layouts of Shopify, WooCommerce, Wix, Squarespace, Square, BigCommerce,
  Magento, PrestaShop, Etsy, Loyverse and Odoo. Other systems and languages usually need a few
  options. That support is based on short sample lists rather than exports from live shops.
  - Drafts and hidden, archived or disabled products are skipped, and so are bundles without stock
    of their own. An unknown status stops the import.
  - A product that is in stock without a count needs --default-quantity. That option also replaces
    an untracked product's count of 0 or less. One that is marked as out of stock gets 0.
  - The start and end dates of a sale are not evaluated.

Over HTTP, the options are query parameters of the catalog's POST /toys/imports, such as
?apply=true&ignore=Notes, with up to 4,000 characters.

JSON output: {"applied","added","repriced","unchanged","unlisted","leftOut","reading"}
"leftOut" has the listed toys that stay removed, if any.
"reading" has "columnsUsed", "columnsIgnored", up to 1,000 rows in "skipped" and "adjusted",
"skippedCount", "adjustedCount", the list's "currency" or "currencySign", and "storeCurrency" if
the store's currency does not use that sign.`,

  'toys export': `The file - is standard output. With npm run, add --silent before lab.

Files for spreadsheets:
  Exported lists, catalog.csv, orders.csv and the client's order files are comma-separated UTF-8
  with a byte-order mark. Text that looks like a formula is written after an apostrophe. In exported
  lists and catalog.csv, a name that looks like a number, date or truth value is written after a
  tab. An import removes both, so you can edit a list and save it as "CSV UTF-8".

  Dates and truth values are recognized in English, German, French, Spanish, Italian, Portuguese and
  Dutch. If your spreadsheet uses another language, check with toys import --dry-run that the import
  adds no unexpected toy. If Excel shows a single column, open the file with Data > From Text/CSV
  and choose the comma.

  Order files have no tabs, so a spreadsheet displays the name 007 as 7 unless you import the column
  as text. Never save over an order file, because the store and the client append to it. In your own
  scripts, skip the byte-order mark, and trim the names of a toy list.

JSON output: {"file"}`,

  'toys set': `${correctionNotes}

JSON output: {"before","after","replayed","endedRollback"}, where a toy is
{"name","quantity","priceCents"}`,

  'toys remove': `${correctionNotes}

An import leaves a removed toy out, unless it has --bring-back.
Removed toys do not count towards the limit of 10,000 toys, and have a separate limit of 50,000.

JSON output: {"before","replayed","endedRollback"}`,

  mend: 'JSON output: {"resumed":[{"name","pid"}],"started":[…]}, and "disarmed":[…] if faults were armed.',

  export: `The file starts with a line of JSON that describes the store. For each group (orders and catalog),
it then has a line with the size in "bytes", followed by the group's state. The last line has the
"sha256" of everything before it. The file gets its final name only when it is complete, and later
releases can read it. An existing export with more orders is kept under another name ("previous").

A symbolic link, pipe or device is written through. The file - is standard output, and the report
then goes to standard error.

--offline reads the subfolders of --data-dir, whatever their names, and skips damaged logs. It takes
the whole logs of the most up-to-date order replica and catalog as committed, and reconciles them:
  - Orders that only the catalog still stores in full are added.
  - Units that the catalog sold to lost orders stay out of stock, and are booked as an adjustment.
  - Orders that the catalog lacks are deducted from the stock.
  - Toys that the catalog lacks count as removed, until you import them with --bring-back.
The shop settings come from --env, or else from the folder's record. The file is written, but the
exit code is 1, if no catalog is intact, its history differs from that of the orders, or an
orders.csv has later orders ("problems").

JSON output: {"file","orders","products","previous"}
With --offline, it also has "lastOrder", "sources":{"orders","catalog"}, "unreadable":[{"folder",
"problem"}], "ordersRecovered", "ordersLost", "ordersDeducted" and "adjustments":[{"name","units",
"reason"}], where the reason is lost-orders, lost-restock or lost-toy. The last four fields are
also present if a running store could not write, and "unread" then lists members that did not respond.`,

  import: `An import into an existing store is rejected without --replace. A store whose import was interrupted
does not start. The file - is standard input.

--replace is rejected while an orders.csv of the old store has later orders than the file. To accept
their loss, move away the files that the error names.

On one machine, --replace verifies the new store before it moves the old one into replaced-DATE. It
keeps the cluster secret and, without --catalogs, the number of catalogs (made odd on local disks).

With --env, the command creates the folders order and catalog in --data-dir, and gives them to the
owner of --data-dir if it runs as root. If the file sets ENGINE, one import creates the store on that
server for all machines, under an unused STORE_NAME.

The new store has the export's CURRENCY and RESTOCK. The import stops if another CURRENCY is set, or
if RESTOCK=on is set although the export has it off.

JSON output: {"dataDir","orders","products","currency","isRestocking","restockLevel",
"restockIntervalMs","isOnServer","replaced":{"folder","orders"}}`,

  verify: `JSON output: {"ok","orders","replicas","products","violations"}
It also has "unchecked":[{"name","state"}] if some processes could not be checked.`,

  down: `The command returns when the processes have exited.

JSON output: {"pid"}`,
};

/** Adds the text that follows the options in the help of the lab and of each of its commands. */
export function addHelpNotes(program: Command): void {
  program.addHelpText('after', `\n${labNotes}`);
  for (const [path, notes] of Object.entries(commandNotes))
    path.split(' ').reduce(subcommand, program).addHelpText('after', `\n${notes}`);
}

function subcommand(parent: Command, name: string): Command {
  const found = parent.commands.find((command) => command.name() === name);
  if (found === undefined) throw new Error(`There are help notes for "${name}", which is not a command.`);
  return found;
}
