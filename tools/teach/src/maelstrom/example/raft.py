#!/usr/bin/env python3
"""A key-value store on Raft that speaks Maelstrom's protocol (workload lin-kv).

With --local-reads a leader answers reads from its own state, which is wrong once another has replaced it.
"""
import json
import os
import random
import select
import sys
import time

HEARTBEAT_S = 0.1
ELECTION_S = 0.5


class Node:
    def __init__(self, name, names):
        self.name = name
        self.peers = [other for other in names if other != name]
        self.path = os.path.join(os.environ["NODE_DATA_DIR"], "state.json")
        self.term, self.voted_for, self.log = 0, None, []
        if os.path.exists(self.path):
            with open(self.path) as file:
                self.term, self.voted_for, self.log = json.load(file)
        self.applied, self.values = 0, {}
        self.follow()

    def send(self, dest, **body):
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def save(self):
        # Enough for a process that is killed. A power failure would need fsync.
        with open(self.path + ".new", "w") as file:
            file.write(json.dumps([self.term, self.voted_for, self.log]))
        os.replace(self.path + ".new", self.path)

    def term_at(self, index):
        return self.log[index - 1]["term"] if 0 < index <= len(self.log) else 0

    def is_majority(self, count):
        return 2 * count > len(self.peers) + 1

    def follow(self):
        self.role = "follower"
        self.deadline = time.monotonic() + ELECTION_S * (1 + random.random())

    def time_out(self):
        if self.role == "leader":
            return self.replicate()
        self.follow()
        self.role, self.term, self.voted_for, self.votes = "candidate", self.term + 1, self.name, set()
        self.save()
        last = len(self.log)
        for peer in self.peers:
            self.send(peer, type="request_vote", term=self.term, last_index=last, last_term=self.term_at(last))
        self.on_request_vote_res(self.name, {"term": self.term, "granted": True})

    def receive(self, src, body):
        if body["type"] in ("read", "write", "cas"):
            return self.on_request(src, body)
        if body["term"] > self.term:
            self.term, self.voted_for = body["term"], None
            self.save()
            if self.role != "follower":
                self.follow()
        getattr(self, "on_" + body["type"])(src, body)

    def on_request_vote(self, src, body):
        is_up_to_date = (body["last_term"], body["last_index"]) >= (self.term_at(len(self.log)), len(self.log))
        granted = body["term"] == self.term and self.voted_for in (None, src) and is_up_to_date
        if granted:
            self.voted_for = src
            self.save()
            self.follow()
        self.send(src, type="request_vote_res", term=self.term, granted=granted)

    def on_request_vote_res(self, src, body):
        if self.role != "candidate" or body["term"] != self.term or not body["granted"]:
            return
        self.votes.add(src)
        if self.is_majority(len(self.votes)):
            self.role = "leader"
            self.sent = dict.fromkeys(self.peers, len(self.log))
            self.matched = dict.fromkeys(self.peers, 0)
            self.replicate()

    def on_request(self, client, body):
        if self.role != "leader":
            self.send(client, type="error", code=11, text="not the leader", in_reply_to=body["msg_id"])
        elif body["type"] == "read" and "--local-reads" in sys.argv:
            self.send(client, in_reply_to=body["msg_id"], **self.apply(body))
        else:
            self.log.append({"term": self.term, "client": client, "request": body})
            self.save()
            self.replicate()
            self.count_copies()

    def replicate(self):
        self.deadline = time.monotonic() + HEARTBEAT_S
        for peer, prev in self.sent.items():
            self.send(peer, type="append_entries", term=self.term, entries=self.log[prev : prev + 64],
                      prev_index=prev, prev_term=self.term_at(prev), commit=self.applied)

    def on_append_entries(self, src, body):
        if body["term"] == self.term:
            self.follow()
        index = body["prev_index"]
        if body["term"] < self.term or self.term_at(index) != body["prev_term"]:
            return self.send(src, type="append_entries_res", term=self.term, success=False, index=self.applied)
        for entry in body["entries"]:
            index += 1
            if self.term_at(index) != entry["term"]:
                self.log[index - 1 :] = [entry]
        if body["entries"]:
            self.save()
        self.commit(min(body["commit"], index))
        self.send(src, type="append_entries_res", term=self.term, success=True, index=index)

    def on_append_entries_res(self, src, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        if body["success"]:
            self.matched[src] = max(self.matched[src], body["index"])
        self.sent[src] = max(self.matched[src], body["index"])
        self.count_copies()

    def count_copies(self):
        ends = sorted([len(self.log), *self.matched.values()])
        index = ends[(len(ends) - 1) // 2]
        if self.term_at(index) == self.term:
            self.commit(index)

    def commit(self, index):
        for entry in self.log[self.applied : index]:
            self.applied += 1
            answer = self.apply(entry["request"])
            if self.role == "leader" and entry["term"] == self.term:
                self.send(entry["client"], in_reply_to=entry["request"]["msg_id"], **answer)

    def apply(self, request):
        kind, key = request["type"], request["key"]
        if kind != "write" and key not in self.values:
            return {"type": "error", "code": 20, "text": "no such key"}
        if kind == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if kind == "cas" and self.values[key] != request["from"]:
            return {"type": "error", "code": 22, "text": "another value"}
        self.values[key] = request["value" if kind == "write" else "to"]
        return {"type": kind + "_ok"}


def main():
    node, rest = None, b""
    while True:
        if select.select([0], [], [], node and max(0, node.deadline - time.monotonic()))[0]:
            chunk = os.read(0, 65536)
            if not chunk:
                return
            *lines, rest = (rest + chunk).split(b"\n")
            for message in map(json.loads, lines):
                src, body = message["src"], message["body"]
                if body["type"] == "init":
                    node = Node(body["node_id"], body["node_ids"])
                    node.send(src, type="init_ok", in_reply_to=body["msg_id"])
                else:
                    node.receive(src, body)
        if node and time.monotonic() >= node.deadline:
            node.time_out()


main()
