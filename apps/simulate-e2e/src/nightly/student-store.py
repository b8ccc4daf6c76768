"""A solution of the assignment, with optional bugs. Usage: student-store.py ROLE PORTS [OPTION...]

ROLE is a position in the comma-separated PORTS: 0 is the frontend, 1 the catalog, and 2 to 4 are the replicas.
"""

import json
import os
import signal
import sys
import threading
import time
from collections import Counter
from contextlib import nullcontext
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count, repeat

ROLE, PORTS, OPTIONS = int(sys.argv[1]), json.loads(f"[{sys.argv[2]}]"), sys.argv[3:]
FRONTEND, CATALOG, REPLICAS = 0, 1, [2, 3, 4]
TRADES = "stocks" in OPTIONS
lock, busy = threading.Lock(), threading.Lock()


def call(role, method, *args):
    """Calls a method of another process. Returns None if that process is down."""
    try:
        connection = HTTPConnection("127.0.0.1", PORTS[role])
        connection.request("PUT", f"/{method}", json.dumps(args))
        return json.load(connection.getresponse())
    except (OSError, HTTPException, ValueError):
        return None


def is_up(role):
    return call(role, "everything") is not None


def error(code):
    return {"error": {"code": code, "message": "<rejected>"}}


class Catalog:
    def __init__(self):
        self.stock = dict.fromkeys(["ball", "drum", "kite", "robot", "train"], 8 if "small-stock" in OPTIONS else 100)
        self.sales = 0
        if "one-item" in OPTIONS:
            self.stock = {"ball": self.stock["ball"]}
        if not TRADES and "no-restock" not in OPTIONS:
            threading.Thread(target=self.restock, daemon=True).start()
        # The options that react to a pause use this time, because a slow response may also come from a busy machine.
        self.resumed_at = 0
        signal.signal(signal.SIGCONT, lambda *_: setattr(self, "resumed_at", time.monotonic()))

    def was_paused_since(self, moment):
        return self.resumed_at > moment

    def restock(self):
        while True:
            time.sleep(10)
            for name in [name for name, stock in self.stock.items() if stock == 0 or "tops-up" in OPTIONS]:
                with lock:
                    self.stock[name] = 100
                if "quiet-restock" not in OPTIONS:
                    call(FRONTEND, "invalidate", name)

    def read(self, name):
        if name not in self.stock:
            return error(500 if "wrong-error" in OPTIONS else 404)
        return {"data": {"name": name, "price": 5, "quantity": self.stock[name]}}

    def sell(self, name, quantity):
        races = "no-lock" in OPTIONS or ("no-lock-when-low" in OPTIONS and self.stock[name] < 15)
        with nullcontext() if races else lock:
            if quantity > self.stock.get(name, 0):
                return False
            time.sleep(0.5 if races and "long-race" in OPTIONS else 0.01)
            self.stock[name] -= quantity
            self.sales += 1
            if "adds-one" in OPTIONS and self.sales % 7 == 3:
                self.stock[name] += 1
            if self.stock[name] < next((int(option[13:]) for option in OPTIONS if "refill-below-" in option), -999):
                self.stock[name] = 100
        if "quiet-sale" not in OPTIONS:
            call(FRONTEND, "invalidate", name)
        return True

    def give_back(self, name, quantity):
        with lock:
            self.stock[name] += quantity
        call(FRONTEND, "invalidate", name)


class Replica:
    def __init__(self):
        self.file, self.orders = f"replica-{ROLE}.jsonl", {}
        self.peers = [peer for peer in REPLICAS if peer != ROLE]
        self.latest, self.has_repeated = None, False
        self.abandoned, self.recovers_at = [], 0
        self.meet_peers()
        if os.path.exists(self.file) and "no-disk" not in OPTIONS:
            with open(self.file) as lines:
                self.orders = {order["number"]: order for order in map(json.loads, lines)}
        for peer in [] if "no-catch-up" in OPTIONS else self.peers:
            missed = [order for order in call(peer, "everything") or [] if order["number"] not in self.orders]
            if "recovers-oldest" in OPTIONS or "recovers-newest" in OPTIONS:
                missed = missed[:20] if "recovers-oldest" in OPTIONS else missed[-20:]
            for order in missed:
                self.save(order)

    def meet_peers(self):
        if "needs-previous" in OPTIONS:
            if ROLE != REPLICAS[0] and not is_up(ROLE - 1):
                sys.exit("The previous replica is down.")
            time.sleep(0.5)
        while "waits-for-last" in OPTIONS and ROLE != REPLICAS[-1] and not is_up(REPLICAS[-1]):
            time.sleep(0.1)
        if "needs-all" in OPTIONS:
            # The next replica in turn cannot start within these 2.5 s, because this one does not listen yet.
            with open(f"started-{ROLE}", "w"):
                time.sleep(2.5)
            if not all(os.path.exists(f"started-{peer}") for peer in self.peers):
                sys.exit(0 if "exits-quietly" in OPTIONS else "A peer is missing.")

    def everything(self):
        return list(self.orders.values())

    def is_warm(self):
        return time.monotonic() > listens_at + 1.5

    def hang(self):
        threading.Event().wait()

    def save(self, order):
        with open(self.file, "a") as lines:
            print(json.dumps(order), file=lines)
        self.orders[order["number"]] = order

    def find(self, number):
        if "lookup-raises" in OPTIONS:
            raise KeyError("no order table")
        return {"data": self.orders[number]} if number in self.orders and "no-lookup" not in OPTIONS else error(404)

    def place(self, name, quantity, number):
        if "rejects-overlaps" in OPTIONS:
            if not busy.acquire(blocking=False):
                return error(503)
            time.sleep(0.2)
            busy.release()
        sent_at = time.monotonic()
        if sent_at < self.recovers_at:
            return error(503)
        while self.abandoned:
            call(CATALOG, "give_back", *self.abandoned.pop())
        if ("ten-orders" in OPTIONS and len(self.orders) >= 10) or not call(CATALOG, "sell", name, quantity):
            return error(409)
        if "orders-time-out" in OPTIONS and call(CATALOG, "was_paused_since", sent_at):
            # The replica rejects orders for a moment, and undoes this sale before the next one.
            self.abandoned.append((name, quantity))
            self.recovers_at = time.monotonic() + 0.5
            return error(504)
        with lock:
            order = {"number": number or max(self.orders, default=0) + 1, "name": name, "quantity": quantity}
            if "repeats-a-number" in OPTIONS and order["number"] == 30 and not self.has_repeated:
                order["number"], self.has_repeated = 29, True
            self.save(order)
            self.latest = order
        time.sleep(0.5 if "replicates-latest" in OPTIONS or "slow-orders" in OPTIONS else 0)
        with lock:
            for peer in [] if "no-replication" in OPTIONS else self.peers:
                call(peer, "save", self.latest if "replicates-latest" in OPTIONS else order)
        return {"data": {"transaction_number" if TRADES else "order_number": order["number"]}}


class Frontend:
    def __init__(self):
        self.cache, self.versions, self.reads, self.leader = {}, Counter(), Counter(), REPLICAS[1]
        self.capacity = 0 if "no-cache" in OPTIONS else 99 if "large-cache" in OPTIONS else 4
        self.recovers_at = 0
        self.numbers = count(1) if "frontend-numbers" in OPTIONS else repeat(None)
        if "elects-once" in OPTIONS and not all(call(replica, "is_warm") for replica in REPLICAS):
            sys.exit("No leader was found.")
        if "gives-up" in OPTIONS:
            threading.Thread(target=self.watch, daemon=True).start()

    def watch(self):
        """A replica that is killed ends its pending call."""
        call(REPLICAS[0], "hang")
        os._exit(1)

    def invalidate(self, name):
        with lock:
            self.versions[name] += 1
            if "rare-race" not in OPTIONS or sum(self.versions.values()) % 120 < 116:
                self.cache.pop(name, None)

    def read(self, name):
        with lock:
            self.reads[name] += 1
            version = self.versions[name]
            if name in self.cache:
                if "fifo" not in OPTIONS:
                    self.cache[name] = self.cache.pop(name)
                return self.cache[name]
        sent_at = time.monotonic()
        if sent_at < self.recovers_at:
            return error(503)
        response = call(CATALOG, "read", name) or error(503)
        if "reads-time-out" in OPTIONS and call(CATALOG, "was_paused_since", sent_at):
            self.recovers_at = time.monotonic() + 1
            return error(504)
        is_late = "late-fill" in OPTIONS or ("late-fill-after-pause" in OPTIONS and call(CATALOG, "was_paused_since", sent_at))
        time.sleep(0.1 if is_late else 0)
        with lock:
            if "data" in response and self.capacity and (version == self.versions[name] or is_late):
                if len(self.cache) == self.capacity and name not in self.cache:
                    del self.cache[min(self.cache, key=self.reads.get) if "lfu" in OPTIONS else next(iter(self.cache))]
                self.cache[name] = response
        return response

    def forward(self, method, *args):
        """The leader stays until it fails."""
        for replica in [self.leader] + ([] if "no-failover" in OPTIONS else REPLICAS):
            if response := call(replica, method, *args):
                self.leader = replica
                return response
        return error(503)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        route, _, key = self.path[1:].partition("/")
        if route == "orders":
            return self.respond(service.forward("find", int(key)))
        self.respond(service.read(key) if route == ("stocks" if TRADES else "products") else error(404))

    def do_POST(self):
        order = self.body()
        is_valid = order.get("type") == ("buy" if TRADES else None)
        args = order["name"], order["quantity"], next(service.numbers)
        self.respond(service.forward("place", *args) if is_valid else error(400))

    def do_PUT(self):
        self.respond(getattr(service, self.path[1:])(*self.body()))

    def body(self):
        return json.loads(self.rfile.read(int(self.headers["Content-Length"])))

    def respond(self, value):
        self.send_response(value.get("error", {}).get("code", 200) if isinstance(value, dict) else 200)
        self.end_headers()
        self.wfile.write(json.dumps(value).encode())


service = {FRONTEND: Frontend, CATALOG: Catalog}.get(ROLE, Replica)()
listens_at = time.monotonic()
ThreadingHTTPServer(("127.0.0.1", PORTS[ROLE]), Handler).serve_forever()
