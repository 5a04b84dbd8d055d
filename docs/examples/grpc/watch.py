"""Scans a prefix at a gateway, and watches it from there. Usage: API_KEY=... watch.py HOST:PORT"""

import os
import sys

import grpc
from quorate.v1 import kv_pb2, kv_pb2_grpc, watch_pb2, watch_pb2_grpc

options = {"metadata": [("authorization", "Bearer " + os.environ["API_KEY"])], "timeout": 30}

with grpc.insecure_channel(sys.argv[1]) as channel:
    kv = kv_pb2_grpc.KvStub(channel)
    position = ""
    for chunk in kv.Scan(kv_pb2.ScanRequest(prefix=b"city/"), **options):
        position = position or chunk.position
        for row in chunk.kvs:
            print("found", row.key.decode())

    # The watch begins at the scan's position, so it also delivers this earlier write.
    kv.Put(kv_pb2.PutRequest(key=b"city/oslo", value=b"Oslo"), **options)

    request = watch_pb2.WatchRequest(prefix=b"city/", resume_token=position)
    for response in watch_pb2_grpc.WatchStub(channel).Watch(request, **options):
        for transaction in response.transactions:
            for change in transaction.changes:
                print("changed", change.key.decode())
        if response.transactions:
            break
